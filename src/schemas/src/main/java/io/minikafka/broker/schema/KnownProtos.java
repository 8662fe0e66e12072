package io.minikafka.broker.schema;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import com.google.type.CalendarPeriodProto;
import com.google.type.ColorProto;
import com.google.type.DateProto;
import com.google.type.DateTimeProto;
import com.google.type.DayOfWeekProto;
import com.google.type.DecimalProto;
import com.google.type.ExprProto;
import com.google.type.FractionProto;
import com.google.type.IntervalProto;
import com.google.type.LatLngProto;
import com.google.type.MoneyProto;
import com.google.type.MonthProto;
import com.google.type.PhoneNumberProto;
import com.google.type.PostalAddressProto;
import com.google.type.QuaternionProto;
import com.google.type.TimeOfDayProto;
import java.util.List;
import java.util.Optional;

/** The files that a registered schema may import without a reference. */
final class KnownProtos {
  private static final List<FileDescriptor> FILES =
      List.of(
          AnyProto.getDescriptor(),
          ApiProto.getDescriptor(),
          DescriptorProtos.getDescriptor(),
          DurationProto.getDescriptor(),
          EmptyProto.getDescriptor(),
          FieldMaskProto.getDescriptor(),
          SourceContextProto.getDescriptor(),
          StructProto.getDescriptor(),
          TimestampProto.getDescriptor(),
          TypeProto.getDescriptor(),
          WrappersProto.getDescriptor(),
          CalendarPeriodProto.getDescriptor(),
          ColorProto.getDescriptor(),
          DateProto.getDescriptor(),
          DateTimeProto.getDescriptor(),
          DayOfWeekProto.getDescriptor(),
          DecimalProto.getDescriptor(),
          ExprProto.getDescriptor(),
          FractionProto.getDescriptor(),
          IntervalProto.getDescriptor(),
          LatLngProto.getDescriptor(),
          MoneyProto.getDescriptor(),
          MonthProto.getDescriptor(),
          PhoneNumberProto.getDescriptor(),
          PostalAddressProto.getDescriptor(),
          QuaternionProto.getDescriptor(),
          TimeOfDayProto.getDescriptor(),
          confluentDecimal());

  private KnownProtos() {}

  static Optional<FileDescriptor> find(String name) {
    return FILES.stream().filter(file -> file.getName().equals(name)).findFirst();
  }

  /** Kafka Connect writes decimals with it. */
  private static FileDescriptor confluentDecimal() {
    FileDescriptorProto.Builder file =
        FileDescriptorProto.newBuilder()
            .setName("confluent/type/decimal.proto")
            .setPackage("confluent.type")
            .setSyntax("proto3");
    var decimal = file.addMessageTypeBuilder().setName("Decimal");
    decimal
        .addFieldBuilder()
        .setName("value")
        .setNumber(1)
        .setType(FieldDescriptorProto.Type.TYPE_BYTES);
    decimal
        .addFieldBuilder()
        .setName("precision")
        .setNumber(2)
        .setType(FieldDescriptorProto.Type.TYPE_UINT32);
    decimal
        .addFieldBuilder()
        .setName("scale")
        .setNumber(3)
        .setType(FieldDescriptorProto.Type.TYPE_INT32);
    try {
      return FileDescriptor.buildFrom(file.build(), new FileDescriptor[0]);
    } catch (DescriptorValidationException e) {
      throw new AssertionError(e);
    }
  }
}

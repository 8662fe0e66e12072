package io.minikafka.registry.format;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.ExtensionRegistry;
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
public final class KnownProtos {
  /** Declares the options with which Confluent's clients document and tag fields. */
  static final FileDescriptor META =
      build(
          "confluent/meta.proto",
          """
          syntax = "proto3";
          package confluent;
          import "google/protobuf/descriptor.proto";
          message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; }
          extend google.protobuf.FileOptions { Meta file_meta = 1088; }
          extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
          extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
          extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
          extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }
          """,
          DescriptorProtos.getDescriptor());

  static final ExtensionRegistry OPTIONS = options();

  /** Kafka Connect writes decimals with it. */
  private static final FileDescriptor DECIMAL =
      build(
          "confluent/type/decimal.proto",
          """
          syntax = "proto3";
          package confluent.type;
          message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }
          """);

  private static final FileDescriptor VARIANT =
      build(
          "confluent/type/variant.proto",
          """
          syntax = "proto3";
          package confluent.type;
          message Variant { bytes metadata = 1; bytes value = 2; }
          """);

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
          META,
          DECIMAL,
          VARIANT);

  private KnownProtos() {}

  public static Optional<FileDescriptor> find(String name) {
    return FILES.stream().filter(file -> file.getName().equals(name)).findFirst();
  }

  private static FileDescriptor build(String name, String source, FileDescriptor... imports) {
    try {
      return FileDescriptor.buildFrom(
          ProtoSource.forLinking(ProtoText.parse(source)).toBuilder().setName(name).build(),
          imports);
    } catch (DescriptorValidationException e) {
      throw new AssertionError(e);
    }
  }

  private static ExtensionRegistry options() {
    ExtensionRegistry options = ExtensionRegistry.newInstance();
    for (FieldDescriptor option : META.getExtensions()) {
      options.add(option, DynamicMessage.getDefaultInstance(option.getMessageType()));
    }
    return options.getUnmodifiable();
  }
}

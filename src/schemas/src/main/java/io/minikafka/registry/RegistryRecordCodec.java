package io.minikafka.registry;

import static io.minikafka.codec.Codecs.BOOL;
import static io.minikafka.codec.Codecs.BYTES;
import static io.minikafka.codec.Codecs.I64;
import static io.minikafka.codec.Codecs.ID;
import static io.minikafka.codec.Codecs.STR;
import static io.minikafka.codec.Codecs.U32;
import static io.minikafka.codec.Codecs.U8;
import static io.minikafka.codec.Field.field;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Bytes;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.registry.RegistryRecord.ForgottenIds;
import io.minikafka.registry.RegistryRecord.IdRemoved;
import io.minikafka.registry.RegistryRecord.Meaning;
import io.minikafka.registry.RegistryRecord.Retired;
import io.minikafka.registry.RegistryRecord.Settings;
import io.minikafka.registry.RegistryRecord.Submission;
import io.minikafka.registry.RegistryRecord.SubmissionRemoved;
import io.minikafka.registry.RegistryRecord.Text;
import io.minikafka.registry.RegistryRecord.Validation;
import io.minikafka.registry.RegistryRecord.VersionRemoved;
import io.minikafka.registry.RegistryRecord.VersionSet;
import io.minikafka.registry.format.SchemaType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a {@link RegistryRecord} in {@code __minikafka_schemas}, little-endian. Each change
 * is one batch.
 *
 * <pre>
 * key      u8 type, str subject, u32 number
 * meaning  u32 ID, id GUID, i64 fingerprint
 *
 * type  subject           number   value
 *    1  empty             ID       meaning, str format, str text,
 *                                  list(str name, str subject, u32 version) references;
 *                                  only the meaning once no version has the ID
 *    2  subject           version  meaning, u8 soft-deleted, i64 registration time
 *    3  subject or empty  0        str compatibility, str normalize, str mode; empty if unset
 *    3  U+0000 subject    0        empty str, str validateNewSchemas, empty str
 *    3  U+0001 fields     0        empty str, str "true", empty str
 *    4  empty             0        list(u32): the first and last ID of up to 256 forgotten ranges
 * </pre>
 *
 * <p>The fields of a {@link Submission} are separated by NUL: the subject, the decimal schema ID,
 * the role, the user and, for a token, its groups or one empty name. Its tombstone means that the
 * version was deleted permanently. {@link RegistryRecord} explains the other tombstones.
 *
 * <p>Unless an import supplies it, the GUID is the MD5 of the text, followed by each reference's
 * name, subject and big-endian version. The fingerprint is the first 8 bytes, read big-endian, of a
 * SHA-256 over the same input with the canonical text, followed by the references' fingerprints and
 * the format's name. No counter of IDs is stored; see {@link IdAllocator}.
 *
 * <p>The log raises no format version: older releases reserve its name, and keep it as a compacted
 * internal topic. A record with an unknown type or further fields stops the registry, but not the
 * broker.
 */
final class RegistryRecordCodec {
  private static final int SCHEMA = 1;
  private static final int VERSION = 2;
  private static final int SETTINGS = 3;
  private static final int FORGOTTEN = 4;

  /** Release 0.5.0 reads a {@link Validation} as the settings of a subject that cannot exist. */
  private static final String VALIDATION_PREFIX = "\0";

  /** Likewise for a {@link Submission}, all of whose fields are in that name. */
  private static final String SUBMISSION_PREFIX = "\1";

  private static final String SEPARATOR = "\0";

  private record Key(int type, String subject, int number) {}

  private static final Codec<Key> KEY =
      Messages.of(
          Key::new,
          field("type", U8, Key::type),
          field("subject", STR, Key::subject),
          field("number", U32, Key::number));
  private static final Codec<Meaning> MEANING =
      Messages.of(
          Meaning::new,
          field("id", U32, Meaning::id),
          field("guid", ID, Meaning::guid),
          field("fingerprint", I64, Meaning::fingerprint));
  private static final Codec<List<Reference>> REFERENCES =
      Codecs.list(
          Messages.of(
              Reference::new,
              field("name", STR, Reference::name),
              field("subject", STR, Reference::subject),
              field("version", U32, Reference::version)));
  private static final Codec<List<Integer>> BOUNDS = Codecs.list(U32);

  private RegistryRecordCodec() {}

  static byte[] key(RegistryRecord record) {
    Key key =
        switch (record) {
          case Text text -> new Key(SCHEMA, "", text.meaning().id());
          case Retired(Meaning meaning) -> new Key(SCHEMA, "", meaning.id());
          case IdRemoved(int id) -> new Key(SCHEMA, "", id);
          case VersionSet set -> new Key(VERSION, set.subject(), set.number());
          case VersionRemoved(String subject, int number) -> new Key(VERSION, subject, number);
          case Settings settings -> new Key(SETTINGS, settings.subject(), 0);
          case Validation one -> new Key(SETTINGS, VALIDATION_PREFIX + one.subject(), 0);
          case Submission one -> keyOf(one);
          case SubmissionRemoved(Submission one) -> keyOf(one);
          case ForgottenIds _ -> new Key(FORGOTTEN, "", 0);
        };
    return Bytes.of(BufferSink.encode(KEY, key)).toArray();
  }

  private static Key keyOf(Submission one) {
    String fields =
        String.join(
            SEPARATOR, one.subject(), String.valueOf(one.id()), one.role().name(), one.user());
    return new Key(SETTINGS, SUBMISSION_PREFIX + fields, 0);
  }

  private static Submission submission(Key key) {
    String[] fields = key.subject.substring(SUBMISSION_PREFIX.length()).split(SEPARATOR, 4);
    try {
      return new Submission(
          fields[0], Integer.parseInt(fields[1]), Submission.Role.valueOf(fields[2]), fields[3]);
    } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
      throw new MalformedException("unknown fields in the key of a submission");
    }
  }

  /** Null for a tombstone. */
  static byte @Nullable [] value(RegistryRecord record) {
    var out = new BufferSink(64);
    switch (record) {
      case Text(Meaning meaning, Schema schema) -> {
        MEANING.write(meaning, out);
        STR.write(schema.type().name(), out);
        BYTES.write(Bytes.of(schema.text().getBytes(UTF_8)), out);
        REFERENCES.write(schema.references(), out);
      }
      case Retired(Meaning meaning) -> MEANING.write(meaning, out);
      case VersionSet set -> {
        MEANING.write(set.meaning(), out);
        BOOL.write(set.deleted(), out);
        I64.write(set.timestampMs(), out);
      }
      case Settings settings when !settings.isEmpty() -> {
        STR.write(settings.config().compatibility().map(Enum::name).orElse(""), out);
        STR.write(settings.config().normalize().map(Object::toString).orElse(""), out);
        STR.write(settings.mode().map(Enum::name).orElse(""), out);
      }
      case Validation one when one.enabled().isPresent() ->
          List.of("", one.enabled().get().toString(), "").forEach(text -> STR.write(text, out));
      case Submission _ -> List.of("", "true", "").forEach(text -> STR.write(text, out));
      case ForgottenIds(IdRanges ids) -> BOUNDS.write(ids.bounds(), out);
      case IdRemoved _, VersionRemoved _, Settings _, Validation _, SubmissionRemoved _ -> {
        return null;
      }
    }
    return Bytes.of(out.toBuffer()).toArray();
  }

  /** Throws {@link MalformedException} for what only a newer release can have written. */
  static RegistryRecord read(Bytes keyBytes, Optional<Bytes> value) {
    Key key = KEY.readAll(keyBytes.buffer());
    if (key.type == SETTINGS && key.subject.startsWith(SUBMISSION_PREFIX)) {
      return value.isPresent() ? submission(key) : new SubmissionRemoved(submission(key));
    }
    if (value.isEmpty()) {
      return asValidation(tombstone(key));
    }
    ByteBuffer in = value.get().buffer().order(ByteOrder.LITTLE_ENDIAN);
    try {
      RegistryRecord record = read(key, in);
      if (in.hasRemaining()) {
        throw new MalformedException("unknown fields in a record of type " + key.type);
      }
      return asValidation(record);
    } catch (IllegalArgumentException unknownName) {
      throw new MalformedException(String.valueOf(unknownName.getMessage()));
    }
  }

  private static RegistryRecord read(Key key, ByteBuffer in) {
    return switch (key.type) {
      case SCHEMA -> {
        Meaning meaning = MEANING.read(in);
        yield in.hasRemaining() ? new Text(meaning, schema(in)) : new Retired(meaning);
      }
      case VERSION ->
          new VersionSet(key.subject, key.number, MEANING.read(in), BOOL.read(in), I64.read(in));
      case SETTINGS ->
          new Settings(
              key.subject,
              new Config(
                  name(in).map(CompatibilityLevel::valueOf),
                  name(in).map(Boolean::valueOf),
                  Optional.empty()),
              name(in).map(Mode::valueOf));
      case FORGOTTEN -> new ForgottenIds(new IdRanges(BOUNDS.read(in)));
      default -> throw new MalformedException("unknown record type " + key.type);
    };
  }

  private static RegistryRecord asValidation(RegistryRecord record) {
    return record instanceof Settings settings && settings.subject().startsWith(VALIDATION_PREFIX)
        ? new Validation(
            settings.subject().substring(VALIDATION_PREFIX.length()), settings.config().normalize())
        : record;
  }

  private static RegistryRecord tombstone(Key key) {
    return switch (key.type) {
      case SCHEMA -> new IdRemoved(key.number);
      case VERSION -> new VersionRemoved(key.subject, key.number);
      case SETTINGS -> Settings.none(key.subject);
      default -> throw new MalformedException("unknown tombstone type " + key.type);
    };
  }

  private static Schema schema(ByteBuffer in) {
    return new Schema(
        SchemaType.valueOf(STR.read(in)),
        new String(BYTES.read(in).toArray(), UTF_8),
        REFERENCES.read(in));
  }

  private static Optional<String> name(ByteBuffer in) {
    return Optional.of(STR.read(in)).filter(name -> !name.isEmpty());
  }
}

package io.minikafka.bucket.s3;

import io.minikafka.text.Printable;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The headers that ask the server to encrypt an upload, which some bucket policies require. */
final class Encryption {
  private static final String ALGORITHM = "AWS_SERVER_SIDE_ENCRYPTION";
  private static final String KEY = "AWS_SSE_KMS_KEY_ID";
  private static final String BUCKET_KEY = "AWS_SSE_BUCKET_KEY_ENABLED";
  private static final String HEADER = "x-amz-server-side-encryption";

  private Encryption() {}

  static Map<String, String> headers(AwsSettings settings) {
    Map<String, String> headers = new HashMap<>();
    String key = settings.get(KEY).orElse("");
    String algorithm = settings.get(ALGORITHM).orElse(key.isEmpty() ? "" : "aws:kms");
    if (!algorithm.isEmpty()) {
      if (!Set.of("AES256", "aws:kms", "aws:kms:dsse").contains(algorithm)) {
        throw new IllegalArgumentException(
            "%s must be AES256, aws:kms or aws:kms:dsse, not '%s'"
                .formatted(ALGORITHM, Printable.of(algorithm)));
      }
      headers.put(HEADER, algorithm);
    }
    if (!key.isEmpty()) {
      if (!algorithm.startsWith("aws:kms")) {
        throw new IllegalArgumentException("%s needs %s=aws:kms".formatted(KEY, ALGORITHM));
      }
      if (!key.matches("[!-~]+")) {
        throw new IllegalArgumentException(
            "%s must be a key's ARN, ID or alias, not '%s'".formatted(KEY, Printable.of(key)));
      }
      headers.put(HEADER + "-aws-kms-key-id", key);
    }
    if (settings.get(BUCKET_KEY).isPresent()) {
      headers.put(HEADER + "-bucket-key-enabled", String.valueOf(settings.isTrue(BUCKET_KEY)));
    }
    return Map.copyOf(headers);
  }
}

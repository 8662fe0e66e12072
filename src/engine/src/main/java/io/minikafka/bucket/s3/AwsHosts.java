package io.minikafka.bucket.s3;

/** The host names of AWS's own endpoints in one region. */
record AwsHosts(String region, boolean fips, boolean dualStack) {
  static AwsHosts of(String region, AwsSettings settings) {
    return new AwsHosts(
        region,
        settings.isTrue("AWS_USE_FIPS_ENDPOINT"),
        settings.isTrue("AWS_USE_DUALSTACK_ENDPOINT"));
  }

  String s3() {
    return (fips ? "s3-fips." : "s3.") + (dualStack ? "dualstack." : "") + region + domain(region);
  }

  String sts() {
    if (dualStack) {
      String suffix = topLevelDomain(region);
      return (fips ? "sts-fips." : "sts.")
          + region
          + (suffix.equals("com") ? ".api.aws" : ".api.amazonwebservices." + suffix);
    }
    // GovCloud's usual endpoint is its FIPS endpoint.
    return (fips && !region.startsWith("us-gov-") ? "sts-fips." : "sts.") + region + domain(region);
  }

  /** Starts with a dot. */
  static String domain(String region) {
    return ".amazonaws." + topLevelDomain(region);
  }

  private static String topLevelDomain(String region) {
    return region.startsWith("cn-") ? "com.cn" : region.startsWith("eusc-") ? "eu" : "com";
  }
}

package io.minikafka.cluster.member.bucket;

import java.io.IOException;

/** A cluster whose log has reached a position that only grows. */
final class FakeCluster implements BucketElection.Cluster {
  String position = "";
  boolean replaced;

  @Override
  public void requireCurrent() throws IOException {
    if (replaced) {
      throw new IOException("replaced");
    }
  }

  @Override
  public String watermark() {
    return position;
  }

  @Override
  public void expect(String watermark) {
    position = watermark.compareTo(position) > 0 ? watermark : position;
  }
}

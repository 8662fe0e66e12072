package io.minikafka.interop.clients;

/** With a fixed api_version, kafka-python's producer and consumer do not negotiate versions. */
class KafkaPythonFixedVersionIT extends KafkaPythonIT {
  @Override
  String apiVersion() {
    return "2.1.0";
  }
}

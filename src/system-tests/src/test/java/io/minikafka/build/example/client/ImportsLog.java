package io.minikafka.build.example.client;

import io.minikafka.build.example.log.ReadsClocks;

class ImportsLog {
  ReadsClocks log = new ReadsClocks();
}

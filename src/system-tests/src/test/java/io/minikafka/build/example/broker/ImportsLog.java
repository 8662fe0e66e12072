package io.minikafka.build.example.broker;

import io.minikafka.build.example.log.ReadsClocks;

class ImportsLog {
  ReadsClocks log = new ReadsClocks();
}

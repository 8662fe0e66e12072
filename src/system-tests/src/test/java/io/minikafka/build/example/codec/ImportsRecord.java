package io.minikafka.build.example.codec;

import io.minikafka.build.example.record.Entry;

interface ImportsRecord extends Entry {}

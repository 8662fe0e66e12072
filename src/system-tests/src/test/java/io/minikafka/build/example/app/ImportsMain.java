package io.minikafka.build.example.app;

import io.minikafka.build.example.main.Entrance;

interface ImportsMain extends Entrance {}

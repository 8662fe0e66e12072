package io.minikafka.build.example.attic;

interface HasNoRow {}

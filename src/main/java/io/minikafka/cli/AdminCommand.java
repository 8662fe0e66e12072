package io.minikafka.cli;

import picocli.CommandLine.Mixin;

/** A command that calls the gRPC admin API. */
abstract class AdminCommand extends BaseCommand {
  @Mixin protected AdminOption admin;
}

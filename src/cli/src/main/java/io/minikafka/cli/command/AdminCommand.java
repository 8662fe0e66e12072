package io.minikafka.cli.command;

import picocli.CommandLine.Mixin;

/** A command that calls the gRPC admin API. */
public abstract class AdminCommand extends BaseCommand {
  @Mixin protected AdminOption admin;
}

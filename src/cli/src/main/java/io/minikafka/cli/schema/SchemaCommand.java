package io.minikafka.cli.schema;

import picocli.CommandLine.Command;

@Command(
    name = "schema",
    description = "Register, check, list and delete schemas.",
    footer = {
      "",
      "Examples:",
      "  minikafka schema register orders-value order.avsc",
      "  minikafka schema list"
    },
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      SchemaRegisterCommand.class,
      SchemaCheckCommand.class,
      SchemaListCommand.class,
      SchemaDescribeCommand.class,
      SchemaGetCommand.class,
      SchemaConfigsCommand.class,
      SchemaAlterCommand.class,
      SchemaDeleteCommand.class
    })
public final class SchemaCommand {}

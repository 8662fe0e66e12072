/**
 * The client side of RecordService that the command line and the console share: whole records from
 * search results, and their JSON lines. It blocks on the caller's thread.
 */
@NullMarked
package io.minikafka.cli.recordjson;

import org.jspecify.annotations.NullMarked;

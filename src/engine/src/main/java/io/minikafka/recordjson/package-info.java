/** Reads the JSON fields of a record, for the command line and the HTTP routes. Any thread. */
@NullMarked
package io.minikafka.recordjson;

import org.jspecify.annotations.NullMarked;

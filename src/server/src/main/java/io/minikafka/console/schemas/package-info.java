/**
 * The Schemas view: the subjects of the registry, their versions and their differences. Views run
 * on the console's threads, and block on SchemaService.
 */
@NullMarked
package io.minikafka.console.schemas;

import org.jspecify.annotations.NullMarked;

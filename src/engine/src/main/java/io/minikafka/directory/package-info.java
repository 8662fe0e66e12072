/**
 * What belongs to a whole data directory, not to one partition: its metadata store, format
 * versions, leader epochs and backups. The package {@code log} implements the interfaces, whose
 * calls may block.
 */
@NullMarked
package io.minikafka.directory;

import org.jspecify.annotations.NullMarked;

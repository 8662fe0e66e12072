/**
 * What belongs to a whole data directory, not to one partition: its metadata store, format
 * versions, leader epochs and backups. The package {@code log} implements the interfaces, whose
 * calls may block.
 *
 * <p>To store what the last release would misread, add a {@code FormatVersion}, and write the new
 * form only once {@code MetaStore.formatVersion} has reached it. Existing data gets that version
 * when the operator finalizes the upgrade. A format with a version of its own needs a {@code
 * StoredFormat} and {@code MetaStore.checkRaise}.
 */
@NullMarked
package io.minikafka.directory;

import org.jspecify.annotations.NullMarked;

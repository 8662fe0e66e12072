/**
 * Snapshots of a data directory, the archive format, and restore; see docs/operate/backup.md. Calls
 * block. Each object is used by one thread at a time.
 */
@NullMarked
package io.minikafka.log.backup;

import org.jspecify.annotations.NullMarked;

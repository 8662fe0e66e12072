/**
 * File system access for the engine: {@link io.minikafka.disk.Disk} and {@link
 * io.minikafka.disk.DiskFile}, implemented by {@link io.minikafka.disk.LocalDisk}. Any thread;
 * every call may block.
 */
@NullMarked
package io.minikafka.disk;

import org.jspecify.annotations.NullMarked;

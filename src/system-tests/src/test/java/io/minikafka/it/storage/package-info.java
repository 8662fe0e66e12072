/** Tests of stored data: crashes, full disks, repairs, backups and earlier formats. */
@NullMarked
package io.minikafka.it.storage;

import org.jspecify.annotations.NullMarked;

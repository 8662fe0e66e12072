/** File names, the small metadata files and the disk reserves. Calls block, on any thread. */
@NullMarked
package io.minikafka.log.file;

import org.jspecify.annotations.NullMarked;

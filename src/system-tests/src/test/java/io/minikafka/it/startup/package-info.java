/** Tests of the launcher, the archives, the images, and the settings that a broker starts with. */
@NullMarked
package io.minikafka.it.startup;

import org.jspecify.annotations.NullMarked;

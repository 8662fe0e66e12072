/** Tests of consumer groups and share groups. */
@NullMarked
package io.minikafka.it.group;

import org.jspecify.annotations.NullMarked;

/** Tests of operating a cluster: setup, status, backups, upgrades and recovery procedures. */
@NullMarked
package io.minikafka.it.cluster.admin;

import org.jspecify.annotations.NullMarked;

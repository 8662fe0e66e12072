/**
 * The {@link io.minikafka.bucket.Bucket} on an S3-compatible server, configured by AWS's
 * environment variables and files. It contacts only the S3 endpoint, its proxy and the source of a
 * role's keys. Requests run on the caller's thread, with one selector thread for all sockets.
 */
@NullMarked
package io.minikafka.bucket.s3;

import org.jspecify.annotations.NullMarked;

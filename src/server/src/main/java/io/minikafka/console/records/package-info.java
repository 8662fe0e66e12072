/**
 * The records of a topic: browse, search, live tail, detail, download, produce and resend. Pages
 * get only the beginning of each field; downloads stream whole records. One thread per request.
 */
@NullMarked
package io.minikafka.console.records;

import org.jspecify.annotations.NullMarked;

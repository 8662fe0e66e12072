/**
 * The topics, their ids and settings, and their open partitions. A crash during a change leaves
 * either the old or the new state.
 *
 * <p>{@link io.minikafka.topic.Topics} is the registry, and notifies each {@link
 * io.minikafka.topic.TopicListener} of changes. A {@link io.minikafka.topic.Topic} is a snapshot of
 * one topic. {@link io.minikafka.topic.TopicSettings} and {@link io.minikafka.topic.SettingKey}
 * define its settings. Lookups take no lock and may run on event loops. Changes may be requested on
 * any thread and run one at a time on the worker.
 */
@NullMarked
package io.minikafka.topic;

import org.jspecify.annotations.NullMarked;

/** The pages and actions for users, ACLs and quotas. They run on the thread of their request. */
@org.jspecify.annotations.NullMarked
package io.minikafka.console.security;

/**
 * Builds users, ACLs and OAuth from the settings, follows their files and key server, and checks
 * the host name of requests that need no login.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.app.security;

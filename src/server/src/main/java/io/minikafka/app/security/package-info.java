/** Builds users, ACLs and OAuth from the settings, and follows their files and key server. */
@org.jspecify.annotations.NullMarked
package io.minikafka.app.security;

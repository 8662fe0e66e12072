/** Tests of the web console, in a browser and over plain HTTP. */
package io.minikafka.console;

/**
 * The Jobs tab of a schedule, and the actions that cancel and run jobs, pause delivery and turn a
 * topic into a schedule. Reading a large schedule takes seconds, so lists and changes of many jobs
 * are streams. One thread per request.
 */
@NullMarked
package io.minikafka.console.schedule;

import org.jspecify.annotations.NullMarked;

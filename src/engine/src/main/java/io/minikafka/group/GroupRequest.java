package io.minikafka.group;

/** A request to one group, from a client or an operator. Immutable. */
public interface GroupRequest {
  /** Applies the request. Exactly one response carries the ticket, now or in a later event. */
  void handle(EventContext context, long ticket, String group);

  GroupEvent.Effect effect();
}

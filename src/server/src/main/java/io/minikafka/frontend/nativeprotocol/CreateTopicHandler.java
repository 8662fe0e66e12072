package io.minikafka.frontend.nativeprotocol;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.Session;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.broker.topics.TopicDescription;
import io.minikafka.protocol.CreateTopic;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.SettingChange;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.Consumer;

/** API 1: creates a topic and responds once it is durable. Any thread. */
final class CreateTopicHandler {
  private static final System.Logger LOG = System.getLogger(CreateTopicHandler.class.getName());

  private final TopicAdministration topics;

  CreateTopicHandler(TopicAdministration topics) {
    this.topics = topics;
  }

  void createVersion0(
      CreateTopic.RequestV0 request,
      Session session,
      Consumer<Reply<CreateTopic.ResponseV0>> done) {
    create(
        new CreateTopic.Request(request.topic(), request.partitions(), false, List.of()),
        session,
        reply -> done.accept(reply.map(response -> new CreateTopic.ResponseV0())));
  }

  void create(
      CreateTopic.Request request, Session session, Consumer<Reply<CreateTopic.Response>> done) {
    List<SettingChange> settings =
        request.settings().stream().map(s -> SettingChange.set(s.key(), s.value())).toList();
    topics
        .create(
            session.caller(),
            request.topic(),
            Integer.toUnsignedLong(request.partitions()),
            settings,
            request.validateOnly())
        .handle((outcome, failure) -> {
          done.accept(failure == null ? reply(outcome) : failed(failure));
          return null;
        });
  }

  private static Reply<CreateTopic.Response> reply(Result<TopicDescription> outcome) {
    return switch (outcome) {
      case Result.Done<TopicDescription>(TopicDescription topic) ->
          Reply.answer(new CreateTopic.Response(topic.entry().id(), topic.entry().partitions()));
      case Result.Refused<TopicDescription>(Refusal error) -> Reply.failure(error);
    };
  }

  private static Reply<CreateTopic.Response> failed(Throwable failure) {
    LOG.log(Level.ERROR, "Topic creation failed", failure);
    return Reply.internalError();
  }
}

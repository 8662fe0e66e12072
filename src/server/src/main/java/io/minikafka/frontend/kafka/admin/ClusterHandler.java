package io.minikafka.frontend.kafka.admin;

import io.minikafka.broker.api.BrokerIdentity;
import io.minikafka.frontend.kafka.AuthorizedOperations;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.result.Result;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.Errors;

/** The requests about the cluster, which has one broker that leads every partition. */
record ClusterHandler(KafkaBroker broker) {
  private static final byte BROKER_ENDPOINT = 1;
  private static final byte CONTROLLER_ENDPOINT = 2;

  void describe(DescribeClusterRequestData request, KafkaCall call) {
    var response = new DescribeClusterResponseData();
    if (request.endpointType() != BROKER_ENDPOINT) {
      Errors error =
          request.endpointType() == CONTROLLER_ENDPOINT
              ? Errors.MISMATCHED_ENDPOINT_TYPE
              : Errors.UNSUPPORTED_ENDPOINT_TYPE;
      call.respond(
          response
              .setErrorCode(error.code())
              .setErrorMessage("This is a broker endpoint; connect with bootstrap.servers"));
      return;
    }
    BrokerIdentity.Node node = call.node();
    response
        .brokers()
        .add(
            new DescribeClusterBroker()
                .setBrokerId(node.id())
                .setHost(node.host())
                .setPort(node.port()));
    if (request.includeClusterAuthorizedOperations()) {
      response.setClusterAuthorizedOperations(AuthorizedOperations.cluster(call.access()));
    }
    call.respond(response.setClusterId(broker.identity().clusterId()).setControllerId(node.id()));
  }

  void listConfigResources(ListConfigResourcesRequestData request, KafkaCall call) {
    var response = new ListConfigResourcesResponseData();
    List<ConfigResource.Type> types =
        request.resourceTypes().stream().distinct().map(ConfigResource.Type::forId).toList();
    if (types.contains(ConfigResource.Type.UNKNOWN)) {
      call.respond(response.setErrorCode(Errors.UNSUPPORTED_VERSION.code()));
      return;
    }
    // Version 0 lists only client metrics subscriptions, and there are none.
    boolean all = types.isEmpty() && call.version() > 0;
    if (all || types.contains(ConfigResource.Type.BROKER)) {
      response
          .configResources()
          .add(resource(ConfigResource.Type.BROKER, String.valueOf(call.node().id())));
    }
    if (all || types.contains(ConfigResource.Type.TOPIC)) {
      broker.topics().stream()
          .filter(topic -> call.access().seesTopic(topic.name()))
          .forEach(topic ->
              response.configResources().add(resource(ConfigResource.Type.TOPIC, topic.name())));
    }
    if (all || types.contains(ConfigResource.Type.GROUP)) {
      var groups = broker.controls().groups().configs().list();
      call.respond(groups.thenApply(names -> withGroups(response, names, call)));
    } else {
      call.respond(response);
    }
  }

  private static ListConfigResourcesResponseData withGroups(
      ListConfigResourcesResponseData response, Result<List<String>> groups, KafkaCall call) {
    if (!(groups instanceof Result.Done<List<String>>(var names))) {
      return new ListConfigResourcesResponseData()
          .setErrorCode(AdminErrors.of(groups).error().code());
    }
    names.stream()
        .filter(call.access()::seesGroup)
        .forEach(name -> response.configResources().add(resource(ConfigResource.Type.GROUP, name)));
    return response;
  }

  private static ListConfigResourcesResponseData.ConfigResource resource(
      ConfigResource.Type type, String name) {
    return new ListConfigResourcesResponseData.ConfigResource()
        .setResourceType(type.id())
        .setResourceName(name);
  }
}

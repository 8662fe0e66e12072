package io.minikafka.frontend.kafka.security;

import io.minikafka.acl.AclSyntax;
import io.minikafka.frontend.kafka.ApiTable;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Acl;
import io.minikafka.security.acl.Authorizer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/** CreateAcls, DescribeAcls and DeleteAcls. */
public final class AclHandler {
  /** Each filter is compared with each ACL, and each match is returned. */
  private static final int MAX_FILTERS = 1000;

  private final Result<Authorizer> authorizer;

  private AclHandler(Result<Authorizer> authorizer) {
    this.authorizer = authorizer;
  }

  public static void register(ApiTable table, KafkaBroker broker) {
    var handler = new AclHandler(broker.data().security().authorizer());
    table.add(CreateAclsRequestData::new, 1, 3, handler::create);
    table.add(DescribeAclsRequestData::new, 1, 3, handler::describe);
    table.add(DeleteAclsRequestData::new, 1, 3, handler::delete);
  }

  private void create(CreateAclsRequestData request, KafkaCall call) {
    List<Result<Acl>> parsed =
        request.creations().stream().map(one -> authorizer.flatMap(_ -> parse(one))).toList();
    call.respond(
        authorizer
            .compose(acls -> acls.create(call.caller(), valid(parsed), false))
            .thenApply(stored -> {
              var response = new CreateAclsResponseData();
              for (Result<Acl> one : parsed) {
                ApiError error = error(one.flatMap(_ -> stored));
                response
                    .results()
                    .add(
                        new AclCreationResult()
                            .setErrorCode(call.noteError(error.error()))
                            .setErrorMessage(error.message()));
              }
              return response;
            }));
  }

  private static Result<Acl> parse(CreateAclsRequestData.AclCreation sent) {
    var pattern = PatternType.fromCode(sent.resourcePatternType());
    var permission = AclPermissionType.fromCode(sent.permissionType());
    if (!pattern.isSpecific() || permission.isUnknown() || permission == AclPermissionType.ANY) {
      return Result.refused(
          BrokerError.INVALID_REQUEST, "An ACL must be LITERAL or PREFIXED, and ALLOW or DENY");
    }
    return Acl.parse(
        sent.principal(),
        sent.host(),
        AclOperation.fromCode(sent.operation()).name(),
        ResourceType.fromCode(sent.resourceType()).name(),
        sent.resourceName(),
        pattern == PatternType.PREFIXED,
        permission == AclPermissionType.DENY);
  }

  private void describe(DescribeAclsRequestData request, KafkaCall call) {
    var sent =
        new DeleteAclsFilter()
            .setResourceTypeFilter(request.resourceTypeFilter())
            .setResourceNameFilter(request.resourceNameFilter())
            .setPatternTypeFilter(request.patternTypeFilter())
            .setPrincipalFilter(request.principalFilter())
            .setHostFilter(request.hostFilter())
            .setOperation(request.operation())
            .setPermissionType(request.permissionType());
    Result<List<AclBinding>> found =
        authorizer.flatMap(acls ->
            filter(sent)
                .map(filter ->
                    acls.list().stream()
                        .map(AclHandler::binding)
                        .filter(filter::matches)
                        .toList()));
    ApiError error = error(found);
    var response =
        new DescribeAclsResponseData()
            .setErrorCode(error.error().code())
            .setErrorMessage(error.message());
    if (found instanceof Result.Done<List<AclBinding>>(var bindings)) {
      response.setResources(DescribeAclsResponse.aclsResources(bindings));
    }
    call.respond(response);
  }

  private void delete(DeleteAclsRequestData request, KafkaCall call) {
    Result<Authorizer> admitted =
        request.filters().size() > MAX_FILTERS
            ? Result.refused(
                BrokerError.INVALID_REQUEST,
                "At most %d filters per request".formatted(MAX_FILTERS))
            : authorizer;
    List<Result<AclBindingFilter>> parsed =
        request.filters().stream().map(one -> admitted.flatMap(_ -> filter(one))).toList();
    List<AclBindingFilter> filters = valid(parsed);
    Predicate<Acl> matches =
        acl -> {
          AclBinding binding = binding(acl);
          return filters.stream().anyMatch(filter -> filter.matches(binding));
        };
    call.respond(
        admitted
            .compose(acls -> acls.delete(call.caller(), matches, false))
            .thenApply(removed -> deleted(parsed, removed, call)));
  }

  /** Reports each ACL under the first filter that matches it, which limits the response size. */
  private static DeleteAclsResponseData deleted(
      List<Result<AclBindingFilter>> filters, Result<List<Acl>> removed, KafkaCall call) {
    List<AclBinding> left = new ArrayList<>();
    if (removed instanceof Result.Done<List<Acl>>(var acls)) {
      acls.forEach(acl -> left.add(binding(acl)));
    }
    var response = new DeleteAclsResponseData();
    for (Result<AclBindingFilter> one : filters) {
      ApiError error = error(one.flatMap(_ -> removed));
      var result =
          new DeleteAclsFilterResult()
              .setErrorCode(call.noteError(error.error()))
              .setErrorMessage(error.message());
      if (one instanceof Result.Done<AclBindingFilter>(var filter)) {
        result.setMatchingAcls(
            left.stream()
                .filter(filter::matches)
                .map(acl -> DeleteAclsResponse.matchingAcl(acl, ApiError.NONE))
                .toList());
        left.removeIf(filter::matches);
      }
      response.filterResults().add(result);
    }
    return response;
  }

  private static Result<AclBindingFilter> filter(DeleteAclsFilter sent) {
    String host = sent.hostFilter();
    var filter =
        new AclBindingFilter(
            new ResourcePatternFilter(
                ResourceType.fromCode(sent.resourceTypeFilter()),
                sent.resourceNameFilter(),
                PatternType.fromCode(sent.patternTypeFilter())),
            new AccessControlEntryFilter(
                sent.principalFilter(),
                host == null ? null : AclSyntax.canonicalHost(host).orElse(host),
                AclOperation.fromCode(sent.operation()),
                AclPermissionType.fromCode(sent.permissionType())));
    return filter.isUnknown()
        ? Result.refused(BrokerError.INVALID_REQUEST, "The filter has an unknown element")
        : Result.done(filter);
  }

  private static AclBinding binding(Acl acl) {
    return new AclBinding(
        new ResourcePattern(
            ResourceType.valueOf(acl.type().name()),
            acl.name(),
            acl.prefixed() ? PatternType.PREFIXED : PatternType.LITERAL),
        new AccessControlEntry(
            acl.principal(),
            acl.host(),
            AclOperation.valueOf(acl.operation().name()),
            acl.deny() ? AclPermissionType.DENY : AclPermissionType.ALLOW));
  }

  private static <T> List<T> valid(List<Result<T>> results) {
    return results.stream()
        .flatMap(
            one -> one instanceof Result.Done<T>(T value) ? Stream.of(value) : Stream.<T>empty())
        .toList();
  }

  private static ApiError error(Result<?> result) {
    return result instanceof Result.Refused<?>(Refusal why)
        ? new ApiError(KafkaErrors.of(why.error()), why.message())
        : ApiError.NONE;
  }
}

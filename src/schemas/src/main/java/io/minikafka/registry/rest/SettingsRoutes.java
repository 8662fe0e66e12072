package io.minikafka.registry.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.minikafka.registry.Config;
import io.minikafka.registry.Mode;
import io.minikafka.registry.RegistryError;
import io.minikafka.registry.RegistryReads;
import io.minikafka.registry.RegistryWrites;

/** The routes under {@code /config} and {@code /mode}, with or without a subject. */
final class SettingsRoutes {
  private SettingsRoutes() {}

  static RestResponse getConfig(RestRequest request, RegistryReads reads) {
    if (needsOwn(request) && reads.ownConfig(request.subject(1)).isEmpty()) {
      throw RegistryError.NO_SUBJECT_CONFIG.exception("The subject has no config of its own");
    }
    return json(reads.config(request.subject(1)), "compatibilityLevel");
  }

  static RestResponse putConfig(RestRequest request, RegistryWrites writes) {
    return json(writes.setConfig(request.subject(1), request.body().config()), "compatibility");
  }

  static RestResponse deleteConfig(RestRequest request, RegistryWrites writes) {
    return json(writes.deleteConfig(request.subject(1)), "compatibilityLevel");
  }

  static RestResponse getMode(RestRequest request, RegistryReads reads) {
    if (needsOwn(request) && reads.ownMode(request.subject(1)).isEmpty()) {
      throw RegistryError.NO_SUBJECT_MODE.exception("The subject has no mode of its own");
    }
    return json(reads.mode(request.subject(1)));
  }

  static RestResponse putMode(RestRequest request, RegistryWrites writes) {
    Mode mode = request.body().mode();
    writes.setMode(request.subject(1), mode, request.flag("force"));
    return json(mode);
  }

  static RestResponse deleteMode(RestRequest request, RegistryWrites writes) {
    if (request.flag("recursive") && request.subject(1).isEmpty()) {
      throw RegistryError.UNSUPPORTED.exception(
          "This registry does not support recursive; delete the mode of each subject");
    }
    return json(writes.deleteMode(request.subject(1)));
  }

  private static boolean needsOwn(RestRequest request) {
    return !request.subject(1).isEmpty() && !request.flag("defaultToGlobal");
  }

  private static RestResponse json(Config config, String levelField) {
    ObjectNode json = RestResponse.object();
    config.normalize().ifPresent(normalize -> json.put("normalize", normalize));
    config.validateNewSchemas().ifPresent(validate -> json.put("validateNewSchemas", validate));
    config.compatibility().ifPresent(level -> json.put(levelField, level.name()));
    return RestResponse.of(json);
  }

  private static RestResponse json(Mode mode) {
    return RestResponse.of(RestResponse.object().put("mode", mode.name()));
  }
}

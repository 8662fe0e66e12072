package io.minikafka.security;

import java.security.Key;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.OkpJwkGenerator;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/** A signing key of a token issuer. */
public record TestKey(String algorithm, PublicJsonWebKey jwk) {
  public static final String ISSUER = "https://issuer.example";
  public static final String AUDIENCE = "events";

  public static TestKey of(String algorithm, @Nullable String id) {
    try {
      PublicJsonWebKey jwk =
          switch (algorithm) {
            case "ES256" -> EcJwkGenerator.generateJwk(EllipticCurves.P256);
            case "EdDSA" -> OkpJwkGenerator.generateJwk("Ed25519");
            default -> RsaJwkGenerator.generateJwk(2048);
          };
      jwk.setKeyId(id);
      return new TestKey(algorithm, jwk);
    } catch (JoseException e) {
      throw new AssertionError(e);
    }
  }

  public static String jwks(TestKey... keys) {
    return new JsonWebKeySet(Arrays.stream(keys).map(TestKey::jwk).toList()).toJson();
  }

  /** Claims that the test brokers accept. */
  public static JwtClaims claims(String subject, long expirySeconds) {
    var claims = new JwtClaims();
    claims.setIssuer(ISSUER);
    claims.setAudience(List.of("account", AUDIENCE));
    claims.setSubject(subject);
    claims.setClaim("iat", Math.min(expirySeconds, System.currentTimeMillis() / 1000) - 1);
    claims.setClaim("exp", expirySeconds);
    return claims;
  }

  public String sign(JwtClaims claims) {
    return sign(claims.toJson(), _ -> {});
  }

  /** A token with this key's id, but another algorithm and key. */
  public String forge(JwtClaims claims, String otherAlgorithm, @Nullable Key key) {
    return sign(
        claims.toJson(),
        signature -> {
          signature.setAlgorithmHeaderValue(otherAlgorithm);
          signature.setKey(key);
        });
  }

  public String sign(String payload, Consumer<JsonWebSignature> change) {
    var signature = new JsonWebSignature();
    signature.setAlgorithmConstraints(AlgorithmConstraints.NO_CONSTRAINTS);
    signature.setAlgorithmHeaderValue(algorithm);
    if (jwk.getKeyId() != null) {
      signature.setKeyIdHeaderValue(jwk.getKeyId());
    }
    signature.setKey(jwk.getPrivateKey());
    signature.setPayload(payload);
    change.accept(signature);
    try {
      return signature.getCompactSerialization();
    } catch (JoseException e) {
      throw new AssertionError(e);
    }
  }
}

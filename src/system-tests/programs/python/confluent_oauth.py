"""Produces one record as each OAuth client, and prints the outcome.

Arguments: BOOTSTRAP TOKEN_URL TOPIC CLIENT_ID...
Debian's librdkafka is built without its own OIDC login, so a callback gets the token.
"""
import base64
import json
import sys
import time
import urllib.request

from confluent_kafka import KafkaError, Producer

bootstrap, token_url, topic, *clients = sys.argv[1:]
direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def produce_as(client):
    outcomes = []

    def token(_config):
        basic = base64.b64encode(f"{client}:secret".encode()).decode()
        request = urllib.request.Request(
            token_url, b"grant_type=client_credentials", {"Authorization": "Basic " + basic})
        # This expiry lets librdkafka send even an expired token.
        return json.load(direct.open(request))["access_token"], time.time() + 3600

    def on_error(error):
        if error.code() == KafkaError._AUTHENTICATION:
            outcomes.append(error.str())

    producer = Producer({
        "bootstrap.servers": bootstrap,
        "security.protocol": "SASL_PLAINTEXT",
        "sasl.mechanism": "OAUTHBEARER",
        "oauth_cb": token,
        "error_cb": on_error,
    })
    producer.produce(topic, b"from librdkafka", partition=0,
                     on_delivery=lambda error, _: outcomes.append(error or "delivered"))
    while not outcomes:
        producer.poll(0.02)
    return outcomes[0]


for client_id in clients:
    print(client_id, produce_as(client_id), flush=True)

# mypy: disable-error-code="import-not-found, import-untyped"
"""Subscribes with a persistent session, and stores each message durably."""
import os

from paho.mqtt.client import Client, MQTTMessage
from web import serve

log = open("/data/received", "ab", buffering=0)


def on_message(client: Client, userdata: object, message: MQTTMessage) -> None:
    log.write(message.payload + b"\n")
    os.fsync(log.fileno())


client = Client("recorder", clean_session=False)
client.on_connect = lambda *_: client.subscribe("jobs", qos=int(os.environ.get("QOS", 2)))
client.on_message = on_message
client.reconnect_delay_set(1, 5)
client.connect_async("broker", keepalive=10)
client.loop_start()
serve(done=lambda: open("/data/received").read())

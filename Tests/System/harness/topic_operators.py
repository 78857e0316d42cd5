# SPDX-License-Identifier: Apache-2.0
"""Models of two tools that make a topic's settings equal a file. Each function is one round, and returns its changes."""

from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, ConfigSource

from harness.waiting import PATIENCE

# Mongey/kafka ignores these sources: `isDefault` in kafka/topic.go.
INHERITED = {source.value for source in (
    ConfigSource.DEFAULT_CONFIG, ConfigSource.STATIC_BROKER_CONFIG, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG)}


def described(admin: AdminClient, topic: str) -> dict[str, ConfigEntry]:
    (answer,) = admin.describe_configs([ConfigResource("topic", topic)]).values()
    entries: dict[str, ConfigEntry] = answer.result(PATIENCE)
    return entries


def strimzi(admin: AdminClient, topic: str, file: dict[str, str]) -> set[str]:
    """Strimzi's Topic Operator: `buildAlterConfigOps` in BatchingTopicController.java."""
    entries = described(admin, topic)
    changes = [
        ConfigEntry(name, value, incremental_operation=AlterConfigOpType.SET)
        for name, value in file.items() if entries[name].value != value]
    changes += [
        ConfigEntry(name, None, incremental_operation=AlterConfigOpType.DELETE)
        for name, entry in entries.items() if entry.source == ConfigSource.DYNAMIC_TOPIC_CONFIG.value and name not in file]
    if changes:
        (answer,) = admin.incremental_alter_configs([ConfigResource("topic", topic, incremental_configs=changes)]).values()
        answer.result(PATIENCE)
    return {change.name for change in changes}


def terraform(admin: AdminClient, topic: str, file: dict[str, str]) -> set[str]:
    """The provider Mongey/kafka, which replaces all settings, and then waits until a round finds no difference."""
    state = {name: entry.value for name, entry in described(admin, topic).items() if entry.source not in INHERITED}
    changes = {name for name in state.keys() | file.keys() if state.get(name) != file.get(name)}
    if changes:
        (answer,) = admin.alter_configs([ConfigResource("topic", topic, set_config=file)]).values()
        answer.result(PATIENCE)
    return changes

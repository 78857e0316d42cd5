# SPDX-License-Identifier: Apache-2.0
"""Who may ask over our own RPC: the myelin tool and its client library, by certificate, by password, and by nothing."""

from contextlib import closing

from harness.certificates import Certificates, as_admin, as_user
from harness.node import Node


def refusal(node, environment, *arguments):
    result = node.myelin(*arguments, check=False, environment=environment)
    assert result.returncode != 0, result.stdout
    return result.stderr


def test_a_node_that_requires_certificates_says_why_it_has_no_portal(secure_node):
    assert secure_node.says("serves without its portal: with myelin.rpc.tls 'required', run myelin-portal")


def test_a_certificate_and_a_password_let_in(secure_node, certificates):
    ann = as_user(certificates, "ann", "secret")
    secure_node.myelin("topic", "create", "orders", environment=ann)
    secure_node.myelin("topic", "create", "salaries", environment=as_admin(certificates))
    assert "salaries" in secure_node.myelin("topic", "list", environment=as_admin(certificates)).stdout
    seen = secure_node.myelin("topic", "list", environment=ann).stdout
    assert "orders" in seen and "salaries" not in seen
    assert "may not describe topic 'salaries'" in refusal(
        secure_node, ann, "topic", "delete", "salaries", "--yes")


def test_records_travel_under_the_name_of_the_user(secure_node, certificates):
    ann = as_user(certificates, "ann", "secret")
    secure_node.myelin("topic", "create", "orders-of-today", environment=ann)
    secure_node.myelin("topic", "produce", "orders-of-today", input="one\ntwo\n", environment=ann)
    read = secure_node.myelin("topic", "consume", "orders-of-today", "--max", "2", environment=ann).stdout
    assert "one" in read and "two" in read


def test_nobody_else_is_let_in(secure_node, certificates, tmp_path):
    trusting = {"MYELIN_CA": certificates.path("ca")}
    assert "the login failed" in refusal(secure_node, as_user(certificates, "ann", "guess"), "topic", "list")
    assert "the login failed" in refusal(secure_node, as_user(certificates, "nobody", "secret"), "topic", "list")
    assert "serves only authenticated callers" in refusal(secure_node, trusting, "topic", "list")
    refusal(secure_node, {}, "topic", "list")
    strangers = Certificates(tmp_path)
    refusal(secure_node, trusting | {"MYELIN_CERTIFICATE": strangers.path("admin")}, "topic", "list")
    assert "the certificate is that of a broker" in refusal(
        secure_node, trusting | {"MYELIN_CERTIFICATE": certificates.path("broker")}, "topic", "list")


def test_the_tool_does_not_believe_a_node_of_another_authority(secure_node, certificates, tmp_path):
    strangers = Certificates(tmp_path)
    assert "TLS" in refusal(secure_node, as_user(strangers, "ann", "secret"), "topic", "list")


def test_one_port_serves_both_while_tls_is_accepted(certificates):
    settings = certificates.settings("accepted")
    del settings["authorizer.class.name"]
    with closing(Node(settings=settings).start()) as node:
        node.myelin("topic", "create", "orders")
        for environment in ({}, as_admin(certificates)):
            assert "orders" in node.myelin("topic", "list", environment=environment).stdout

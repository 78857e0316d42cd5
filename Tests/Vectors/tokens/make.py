# SPDX-License-Identifier: Apache-2.0
"""Writes tokens.json beside this file: new keys, made up for tests, each with a token that it has signed."""

import base64
import json
from pathlib import Path

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, padding, rsa, utils

CLAIMS = {"sub": "orders", "exp": 1800000100}


def text(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def number(value, size=None):
    return value.to_bytes(size or (value.bit_length() + 7) // 8)


def case(algorithm, key, sign):
    signed = ".".join(text(json.dumps(part).encode()) for part in [{"alg": algorithm}, CLAIMS])
    return {"key": key | {"alg": algorithm}, "token": f"{signed}.{text(sign(signed.encode()))}"}


def rsa_case(algorithm, bits=2048, salt=None):
    key, digest = rsa.generate_private_key(65537, bits), getattr(hashes, f"SHA{algorithm[2:]}")()
    pss = padding.PSS(padding.MGF1(digest), digest.digest_size if salt is None else salt)
    scheme = pss if algorithm.startswith("PS") else padding.PKCS1v15()
    public = {"kty": "RSA", "n": text(number(key.public_key().public_numbers().n)), "e": "AQAB"}
    return case(algorithm, public, lambda data: key.sign(data, scheme, digest))


def ecdsa_case(algorithm, curve, as_der=False):
    key, digest = ec.generate_private_key(curve), getattr(hashes, f"SHA{algorithm[2:]}")()
    point, size = key.public_key().public_numbers(), (curve.key_size + 7) // 8
    x, y = text(number(point.x, size)), text(number(point.y, size))

    def sign(data):
        der = key.sign(data, ec.ECDSA(digest))
        return der if as_der else b"".join(number(part, size) for part in utils.decode_dss_signature(der))

    return case(algorithm, {"kty": "EC", "crv": f"P-{curve.key_size}", "x": x, "y": y}, sign)


def eddsa_case():
    key = ed25519.Ed25519PrivateKey.generate()
    return case("EdDSA", {"kty": "OKP", "crv": "Ed25519", "x": text(key.public_key().public_bytes_raw())}, key.sign)


cases = {name: rsa_case(name) for name in ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"]} | {
    "ES256": ecdsa_case("ES256", ec.SECP256R1()),
    "ES384": ecdsa_case("ES384", ec.SECP384R1()),
    "ES512": ecdsa_case("ES512", ec.SECP521R1()),
    "EdDSA": eddsa_case(),
    "RS256 with 2040 bits": rsa_case("RS256", bits=2040),
    "PS256 without salt": rsa_case("PS256", salt=0),
    "ES256 in DER": ecdsa_case("ES256", ec.SECP256R1(), as_der=True),
    "ES256 on P-384": ecdsa_case("ES256", ec.SECP384R1()),
}
Path(__file__).with_name("tokens.json").write_text(json.dumps(cases, indent=1) + "\n")

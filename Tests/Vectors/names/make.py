# SPDX-License-Identifier: Apache-2.0
"""Writes names.json: certificates with unusual subjects, and the name that Java 25 gives each.

    python make.py JAVA
"""

import datetime
import json
import subprocess
import sys
import tempfile
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ed25519
from cryptography.hazmat.primitives.serialization import Encoding
from cryptography.x509.name import _ASN1Type

PROGRAM = """
class Name {
    public static void main(String[] arguments) throws Exception {
        var factory = java.security.cert.CertificateFactory.getInstance("X.509");
        var certificate = (java.security.cert.X509Certificate) factory.generateCertificate(System.in);
        System.out.write(certificate.getSubjectX500Principal().getName().getBytes("UTF-8"));
        System.out.flush();
    }
}
"""
EMAIL = x509.NameOID.EMAIL_ADDRESS
SUBJECTS = [
    *(x509.Name.from_rfc4514_string(text, {"E": EMAIL}) for text in [
        "CN=orders,OU=shop,O=Example,L=Köln,ST=NRW,C=DE",
        "E=ops@example.org,CN=shop,2.5.4.5=42,STREET=Main Street 1,2.5.4.17=50667,1.3.6.1.4.1.99999.1=private",
        "CN=ann+UID=a1+OU=sales,DC=example,DC=org",
        r"CN=\ \ a=b#c\,d\+e\;f\<g\>h\"i\\j \ ,O=\#1",
    ]),
    x509.Name([
        x509.NameAttribute(x509.NameOID.COMMON_NAME, "Łódź", _ASN1Type.BMPString),
        x509.NameAttribute(x509.NameOID.ORGANIZATION_NAME, "ab", _ASN1Type.UniversalString),
        x509.NameAttribute(x509.NameOID.LOCALITY_NAME, "a\0b\tc")]),
    x509.Name([]),
]

key = ed25519.Ed25519PrivateKey.from_private_bytes(bytes(32))
day = datetime.datetime(2026, 1, 1)
vectors = []
with tempfile.NamedTemporaryFile("w", suffix=".java") as program:
    print(PROGRAM, file=program, flush=True)
    for subject in SUBJECTS:
        builder = x509.CertificateBuilder(SUBJECTS[0], subject, key.public_key(), 1, day, day)
        builder = builder.add_extension(x509.SubjectAlternativeName([x509.DNSName("a")]), True)
        pem = builder.sign(key, None).public_bytes(Encoding.PEM)
        name = subprocess.run([sys.argv[1], program.name], input=pem, stdout=subprocess.PIPE, check=True).stdout
        vectors.append({"java": name.decode(), "certificate": pem.decode()})
Path(__file__).with_name("names.json").write_text(json.dumps(vectors, indent=1) + "\n")

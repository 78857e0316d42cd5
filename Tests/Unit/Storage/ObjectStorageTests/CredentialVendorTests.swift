// SPDX-License-Identifier: Apache-2.0

import HTTPCalls
import HTTPRouting
import ObjectStorage
import Primitives
import Synchronization
import Testing
import Text
import Transport

@Suite("Credentials for one folder")
struct CredentialVendorTests {
    @Test("a folder's name is text in the policy, and only AWS is asked for its keys")
    func policy() throws {
        let path = #"lake/a","b\/"#
        for (partition, count) in [(String?.none, 1), ("aws-cn", 2)] {
            let policy = try JSONValue(parsing: CredentialVendor.policy(reading: path, inPartition: partition).text)
            let statements = try JSONFields.elements(of: policy["Statement"] ?? .null)
            let resources: JSONValue = [.string("arn:\(partition ?? "aws"):s3:::\(path)*")]
            #expect(statements.count == count)
            #expect(statements[0]["Resource"] == resources)
        }
    }

    @Test(
        "a name that would cover other folders is refused",
        arguments: ["a/*/", "a/?/", "a/${x}/", "a/*\u{301}/", "a/b"])
    func wildcards(path: String) {
        #expect(throws: ObjectStoreFault.self) { try CredentialVendor.policy(reading: path, inPartition: nil) }
    }

    @Test("they serve one reader and folder for half their lifetime, and are refused if the store ignores the policy")
    func leases() async throws {
        let callCount = Atomic(0)
        let listener = try await HTTPListener.bind(host: "127.0.0.1", port: 0) { request in
            guard request.method == "POST" else {
                return callCount.load(ordering: .relaxed) < 5
                    ? HTTPResponse(status: 403, text: "<Error><Code>AccessDenied</Code></Error>")
                    : HTTPResponse(
                        status: 200, text: "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>")
            }
            let number = callCount.add(1, ordering: .relaxed).newValue
            let keys = "<AccessKeyId>\(number)</AccessKeyId><SecretAccessKey>s</SecretAccessKey>"
            let rest = "<SessionToken>t</SessionToken><Expiration>1970-01-01T00:15:00Z</Expiration>"
            return HTTPResponse(status: 200, text: "<Credentials>\(keys)\(rest)</Credentials>")
        }
        let endpoint: HTTPLocation = try #require(HTTPLocation("http://\(listener.address)"))
        let keys = CredentialChain(
            variables: ["AWS_ACCESS_KEY_ID": "dummy", "AWS_SECRET_ACCESS_KEY": "dummy"], region: "r",
            instanceMetadata: nil, client: HTTPClient())
        let vendor = CredentialVendor(
            sts: SignedService("sts", region: "r", endpoint: endpoint, credentials: keys, client: HTTPClient()),
            role: "arn:test", bucket: "lake", prefix: "", storeEndpoint: endpoint, milliseconds: 900_000)
        func key(_ folder: String, _ reader: String, at seconds: Int64 = 0) async throws -> String {
            try await vendor.lease(of: folder, for: reader, at: Timestamp(seconds * 1_000)).credentials.keyID
        }
        #expect(try await [key("a/", "ann"), key("b/", "ann"), key("a/", "bob")] == ["1", "2", "3"])
        #expect(try await [key("a/", "ann", at: 449), key("a/", "ann", at: 450)] == ["1", "4"])
        let fault = await #expect(throws: ObjectStoreFault.self) { try await key("c/", "ann") }
        #expect(fault?.reason.contains("ignores session policies") == true)
        await listener.shutDown()
    }
}

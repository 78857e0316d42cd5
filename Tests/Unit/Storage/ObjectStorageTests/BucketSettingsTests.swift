// SPDX-License-Identifier: Apache-2.0

import ObjectStorage
import Testing

struct BucketSettingsTests {
    private func document(_ stem: String, _ content: String) -> [UInt8] {
        Array("<?xml version=\"1.0\"?>\n<\(stem)Configuration xmlns=\"x\">\(content)</\(stem)Configuration>".utf8)
    }

    private func hazards(versioning: String? = nil, _ rules: String...) -> [String] {
        let lifecycle = rules.map { "<Rule><ID>r</ID><Status>Enabled</Status>\($0)</Rule>" }.joined()
        return BucketSettings(
            versioning: document("Versioning", versioning.map { "<Status>\($0)</Status>" } ?? ""),
            lifecycle: document("Lifecycle", lifecycle)
        ).hazards(below: "eu/")
    }

    @Test("only a rule that can take away objects below the prefix is a hazard")
    func rules() {
        let expiry = "<Expiration><Days>30</Days></Expiration>"
        let moves = ["STANDARD_IA", "GLACIER", "TAPE"].map {
            "<Transition><StorageClass>\($0)</StorageClass></Transition>"
        }
        for rule in [
            expiry, "<Prefix>e</Prefix>" + expiry, "<Prefix>eu/topics/</Prefix>" + expiry, moves[0] + moves[1],
            moves[2],
        ] {
            #expect(hazards(rule) == ["the bucket's lifecycle rule 'r' can take away objects that are still needed"])
        }
        #expect(hazards("<Prefix>us/</Prefix>" + expiry, "<Tag><Key>k</Key></Tag>" + expiry, moves[0]).isEmpty)
    }

    @Test(
        "versions are a hazard unless a rule expires all of them within a month", arguments: ["Enabled", "Suspended"])
    func versions(status: String) {
        func expiry(_ days: Int, _ more: String = "") -> String {
            "<NoncurrentVersionExpiration><NoncurrentDays>\(days)</NoncurrentDays>\(more)</NoncurrentVersionExpiration>"
        }
        #expect(hazards(versioning: status, expiry(400), expiry(30)).isEmpty)
        #expect(hazards(versioning: status, expiry(400)).first?.contains("for 400 days") == true)
        for rule in [
            "", expiry(1, "<NewerNoncurrentVersions>1</NewerNoncurrentVersions>"),
            "<ObjectSizeLessThan>9</ObjectSizeLessThan>" + expiry(1), "<Prefix>eu/topics/</Prefix>" + expiry(1),
        ] {
            #expect(hazards(versioning: status, rule).first?.contains("forever") == true)
        }
    }

    @Test("a lock is a hazard, and so is a setting that cannot be read")
    func unknowns() {
        let (page, lock) = (Array("<html>Welcome</html>".utf8), "<ObjectLockEnabled>Enabled</ObjectLockEnabled>")
        #expect(
            BucketSettings.hazards(ofLock: document("ObjectLock", lock)).first?.contains("has an object lock") == true)
        #expect(BucketSettings.hazards(ofLock: []).isEmpty)
        #expect(BucketSettings.hazards(ofLock: nil).count == 1 && BucketSettings.hazards(ofLock: page).count == 1)
        #expect(BucketSettings(versioning: page, lifecycle: page).hazards(below: "").count == 2)
        let cutOff = Array(document("Versioning", "<Status>Enabled</Status>").dropLast(30))
        #expect(BucketSettings(versioning: cutOff, lifecycle: []).hazards(below: "").count == 1)
        let foreign = document("Lifecycle", "<Rule><Action><Delete/></Action></Rule>")
        #expect(BucketSettings(versioning: [], lifecycle: foreign).hazards(below: "").count == 1)
    }
}

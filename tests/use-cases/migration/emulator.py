"""Answers the calls of `strongroom migrate kms` with the peculiarities of two emulators. Prints its address.

The emulators themselves are not packaged for Debian. The answers follow their sources:
- LocalStack (services/kms/provider.py and models.py) uses the account 000000000000, and stores an alias's target as the caller wrote it.
  The tags _custom_id_ and _custom_key_material_ choose a key's id and material.
- local-kms (src/server.go and internal/httpapi/handler.go) answers ListGrants with status 501: older versions in text, newer ones in JSON.
"""
import http.server
import json

ACCOUNT = "000000000000"
IDS = [f"00000000-0000-0000-0000-00000000000{number}" for number in (1, 2, 3)]
ARNS = [f"arn:aws:kms:us-east-1:{ACCOUNT}:key/{key}" for key in IDS]
STATEMENT = {"Sid": "Enable IAM User Permissions", "Effect": "Allow", "Principal": {"AWS": f"arn:aws:iam::{ACCOUNT}:root"}, "Action": "kms:*", "Resource": "*"}
GRANT = {"GrantId": "1", "Name": "", "GranteePrincipal": f"arn:aws:iam::{ACCOUNT}:user/developer", "Operations": ["Decrypt"]}
NO_GRANTS = "Passed X-Amz-Target (TrentService.ListGrants) is not implemented"


def answer(operation, request):
    number = ARNS.index(request["KeyId"]) if "KeyId" in request else None
    match operation:
        case "ListKeys":
            keys = [{"KeyId": key, "KeyArn": arn} for key, arn in zip(IDS, ARNS)]
            return {"Keys": keys[2:]} if "Marker" in request else {"Keys": keys[:2], "NextMarker": IDS[2], "Truncated": True}
        case "ListAliases":
            return {"Aliases": [{"AliasName": "alias/by-id", "TargetKeyId": IDS[0]}, {"AliasName": "alias/by-arn", "TargetKeyId": ARNS[1]}]}
        case "DescribeKey":
            kind = {"KeySpec": "SYMMETRIC_DEFAULT", "KeyUsage": "ENCRYPT_DECRYPT", "Origin": "AWS_KMS", "MultiRegion": False}
            return {"KeyMetadata": {"KeyId": IDS[number], "Arn": ARNS[number], "Description": "", "KeyState": "Enabled", "KeyManager": "CUSTOMER", **kind}}
        case "GetKeyPolicy":
            return {"Policy": json.dumps({"Version": "2012-10-17", "Id": "key-default-1", "Statement": [STATEMENT]})}
        case "ListResourceTags":
            return {"Tags": [{"TagKey": "_custom_id_", "TagValue": IDS[number]}, {"TagKey": "_custom_key_material_", "TagValue": "c2VjcmV0"}]}
        case "GetKeyRotationStatus":
            return {"KeyRotationEnabled": number == 0}
        case "ListGrants":
            return [{"Grants": [GRANT]}, NO_GRANTS, {"__type": "UnsupportedOperationException", "message": NO_GRANTS}][number]


class Kms(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = answer(self.headers["X-Amz-Target"].split(".")[1], json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
        text = body if isinstance(body, str) else json.dumps(body)
        self.send_response(501 if NO_GRANTS in text else 200)
        self.send_header("Content-Length", str(len(text)))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(text.encode())


server = http.server.HTTPServer(("127.0.0.1", 0), Kms)
print(f"http://127.0.0.1:{server.server_port}", flush=True)
server.serve_forever()

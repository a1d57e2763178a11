"""Every operation of the CloudHSM API with its errors. The server has one active cluster, which is a day old.
Arguments: the protocol's content type, and the access key of a user without permissions."""
import datetime
import json
import sys
import time

import boto3
import botocore

content_type, *forbidden_key = sys.argv[1:]
config = botocore.config.Config(parameter_validation=False)
hsm = boto3.client("cloudhsmv2", config=config)
forbidden = boto3.client("cloudhsmv2", config=config, aws_access_key_id=forbidden_key[0], aws_secret_access_key=forbidden_key[1])
requests = {}


def call(operation, **request):
    answer = getattr(hsm, botocore.xform_name(operation))(**request)
    assert answer["ResponseMetadata"]["HTTPHeaders"]["content-type"] == content_type
    requests[operation] = request
    return answer


def refusal(client, operation, request):
    try:
        getattr(client, botocore.xform_name(operation))(**request)
    except botocore.exceptions.ClientError as error:
        assert error.response["ResponseMetadata"]["HTTPStatusCode"] == 400 and error.response["Error"]["Message"], error.response
        code = error.response["Error"]["Code"]
        assert not code.startswith("CloudHsm") or isinstance(error, getattr(client.exceptions, code))
        return code
    raise AssertionError(f"{operation} accepted {request}")


def until(look):
    for _ in range(2400):
        if found := look():
            return found
        time.sleep(0.05)
    raise TimeoutError


def cluster():
    return call("DescribeClusters", Filters={"clusterIds": [made]}, MaxResults=5)["Clusters"][0]


made = call("CreateCluster", HsmType="hsm1.medium", SubnetIds=["subnet-0000000a"], TagList=[{"Key": "team", "Value": "Zürich"}])["Cluster"]["ClusterId"]
assert abs(cluster()["CreateTimestamp"] - datetime.datetime.now(datetime.timezone.utc)) < datetime.timedelta(hours=1)
assert cluster()["SubnetMapping"] == {"xx-central-1a": "subnet-0000000a"}
member = call("CreateHsm", ClusterId=made, AvailabilityZone="xx-central-1a")["Hsm"]["HsmId"]
until(lambda: "ClusterCsr" in cluster().get("Certificates", {}))
call("InitializeCluster", ClusterId=made, SignedCert="certificate", TrustAnchor="ca")
until(lambda: cluster()["State"] == "INITIALIZED")
assert refusal(hsm, "DeleteCluster", {"ClusterId": made}) == "CloudHsmInvalidRequestException"
assert call("ModifyCluster", ClusterId=made, BackupRetentionPolicy={"Type": "DAYS", "Value": "30"})["Cluster"]["BackupRetentionPolicy"]["Value"] == "30"
call("TagResource", ResourceId=made, TagList=[{"Key": "stage", "Value": "test"}])
call("UntagResource", ResourceId=made, TagKeyList=["stage"])
assert call("ListTags", ResourceId=made)["TagList"] == [{"Key": "team", "Value": "Zürich"}]
assert refusal(hsm, "TagResource", {"ResourceId": made, "TagList": [{"Key": f"k{n}", "Value": ""} for n in range(50)]}).startswith("CloudHsm")
assert call("DeleteHsm", ClusterId=made, HsmId=member)["HsmId"] == member
until(lambda: not cluster()["Hsms"])
call("DeleteCluster", ClusterId=made)

found = until(lambda: call("DescribeBackups", Filters={"states": ["READY"]}, SortAscending=True)["Backups"])[0]
backup, arn = found["BackupId"], found["BackupArn"]
policy = json.dumps({"Statement": {"Effect": "Allow", "Principal": {"AWS": "111122223333"}, "Action": "cloudhsm:DescribeBackups"}})
assert call("ModifyBackupAttributes", BackupId=backup, NeverExpires=True)["Backup"]["NeverExpires"] is True
assert call("CopyBackupToRegion", BackupId=backup, DestinationRegion="xx-west-1")["DestinationBackup"]["CreateTimestamp"] == found["CreateTimestamp"]
assert call("PutResourcePolicy", ResourceArn=arn, Policy=policy)["Policy"] == policy
assert "111122223333" in call("GetResourcePolicy", ResourceArn=arn)["Policy"]
assert call("DeleteResourcePolicy", ResourceArn=arn)["ResourceArn"] == arn
assert call("DeleteBackup", BackupId=backup)["Backup"]["BackupState"] == "PENDING_DELETION"
assert call("RestoreBackup", BackupId=backup)["Backup"]["BackupState"] == "READY"

assert sorted(requests) == sorted(hsm.meta.service_model.operation_names)
for operation, request in requests.items():
    assert refusal(forbidden, operation, request) == "CloudHsmAccessDeniedException", operation
    elsewhere = json.loads(json.dumps(request).replace(made, "cluster-nowherenowh").replace(backup, "backup-nowherenowh"))
    if operation.startswith("Describe"):
        assert refusal(hsm, operation, {"NextToken": "bmV2ZXIgZ2l2ZW4gb3V0"}) == "CloudHsmInvalidRequestException", operation
        assert refusal(hsm, operation, {"MaxResults": -1}) == "ValidationException", operation
    else:
        elsewhere |= {"SourceBackupId": "backup-nowherenowh"} if operation == "CreateCluster" else {}
        assert refusal(hsm, operation, elsewhere) == "CloudHsmResourceNotFoundException", operation
        assert refusal(hsm, operation, request | {next(iter(request)): "?"}) == "ValidationException", operation
print(len(requests), "operations ok")

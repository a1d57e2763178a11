namespace Strongroom.EndToEnd.Tests.Machine;

/// <summary>Functions that the shell scripts of tests share.</summary>
internal static class ShellFunctions
{
    /// <summary><c>fails COMMAND…</c> ends the script if the command succeeds. <c>! COMMAND</c> does not: bash -e ignores its status.</summary>
    public const string Fails = """
        fails() { if "$@"; then echo "this should have failed: $*" >&2; exit 1; fi; }

        """;

    /// <summary>
    /// <c>await QUERY VALUE</c> asks describe-clusters about the cluster <c>$cluster</c> until the query has this value. It uses one process, because each
    /// start of the AWS CLI takes a second of CPU time.
    /// </summary>
    public const string Await = """
        await() {
            /usr/bin/python3 - "$cluster" "$1" "$2" <<'END'
        import os, sys, time
        import boto3, jmespath

        hsm = boto3.client("cloudhsmv2", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
        for _ in range(1200):
            cluster = hsm.describe_clusters(Filters={"clusterIds": [sys.argv[1]]})["Clusters"][0]
            if str(jmespath.search(sys.argv[2], cluster)) == sys.argv[3]:
                sys.exit()
            time.sleep(0.1)
        sys.exit(f"{sys.argv[2]} is not {sys.argv[3]}: {cluster}")
        END
        }

        """;

    /// <summary>
    /// <c>rotate ID</c> gives a KMS key new material, in a script that has sourced DIR/env. Debian's AWS CLI does not have the operation yet.
    /// </summary>
    public const string Rotate = """
        rotate() {
            curl --silent --show-error --fail-with-body --cacert "$AWS_CA_BUNDLE" --aws-sigv4 "aws:amz:$AWS_REGION:kms" --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
                --header 'X-Amz-Target: TrentService.RotateKeyOnDemand' --header 'Content-Type: application/x-amz-json-1.1' --data "{\"KeyId\": \"$1\"}" "$AWS_ENDPOINT_URL" >&2
        }

        """;
}

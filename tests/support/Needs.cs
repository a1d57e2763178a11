namespace Strongroom.Tests;

/// <summary>The usual reasons why a test is a system test.</summary>
internal static class Needs
{
    public const string Root = "root";
    public const string Etcd = "etcd";
    public const string Tpm = "a simulated TPM";
    public const string Browser = "a browser";
    public const string Clients = "other clients, such as the AWS CLI, boto3, Node.js or curl";
    public const string Processes = "server processes of its own";
    public const string Computing = "several seconds of processor time";
    public const string RealTime = "real time to pass";
}

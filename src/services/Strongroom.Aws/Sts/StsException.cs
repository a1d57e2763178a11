namespace Strongroom.Aws.Sts;

/// <summary>A refusal of STS, with its error code and HTTP status.</summary>
internal sealed class StsException(string code, int status, string message) : Exception(message)
{
    public string Code { get; } = code;

    public int Status { get; } = status;
}

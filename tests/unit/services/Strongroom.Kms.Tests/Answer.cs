using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests;

/// <summary>The response that a client got.</summary>
internal sealed record Answer(int Status, JsonObject Body)
{
    public string Code => Body["__type"]?.GetValue<string>() ?? "";

    public string Message => Body["message"]?.GetValue<string>() ?? "";

    /// <summary>The body of a call that must have succeeded.</summary>
    public JsonObject Ok => Status == 200 ? Body : throw new InvalidOperationException($"{Status} {Body.ToJsonString()}");

    /// <summary>"OK", or the error's code.</summary>
    public string Result => Status == 200 ? "OK" : Code;
}

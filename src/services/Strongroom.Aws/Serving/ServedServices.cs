namespace Strongroom.Aws.Serving;

/// <summary>The response to clients of other AWS services. They reach this server if their shell sets it as the endpoint of all services.</summary>
internal sealed class ServedServices(IReadOnlyList<IAwsApi> apis, Func<bool> servesIam)
{
    public string Refusal =>
        $"This is Strongroom, not AWS. It serves only {string.Join(", ", apis.Select(api => api.Model.SigningName).Prepend("sts").Concat(servesIam() ? ["iam"] : []))}.";
}

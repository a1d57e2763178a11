using System.Text.Json.Nodes;
using Strongroom.Aws.Clients;
using Strongroom.Deployment.Disk.Clients;

namespace Strongroom.Deployment.Servers.Trail.Reading;

/// <summary>Asks the KMS for the aliases in the account and region of DIR/env. Its records are encrypted, so nothing else knows them.</summary>
public sealed class KeyAliases(Layout layout)
{
    // Each page is a call, which the log records too.
    private const int MaxPages = 10;
    private const int PageSize = 100;

    private List<KeyAlias>? _aliases;

    public sealed record KeyAlias(string Name, string Arn, string KeyId)
    {
        public string KeyArn => $"{Arn[..^Name.Length]}key/{KeyId}";
    }

    /// <summary>Returns no aliases if the KMS does not answer. People read the log especially when the KMS fails.</summary>
    public async Task<IReadOnlyList<KeyAlias>> ReadAsync(CancellationToken cancel)
    {
        if (_aliases is not null)
        {
            return _aliases;
        }

        _aliases = [];
        try
        {
            using var kms = new KmsConnection(KmsAccess.Read(EndpointEnvironment.Variables(layout).GetValueOrDefault));
            var request = new JsonObject { ["Limit"] = PageSize };
            for (var pages = 0; pages < MaxPages; pages++)
            {
                var page = JsonNode.Parse(await kms.CallAsync("ListAliases", request, cancel))!;
                _aliases.AddRange(
                    from alias in page["Aliases"]!.AsArray()
                    where alias["TargetKeyId"] is not null
                    select new KeyAlias((string)alias["AliasName"]!, (string)alias["AliasArn"]!, (string)alias["TargetKeyId"]!)
                );
                if ((string?)page["NextMarker"] is not { } marker)
                {
                    break;
                }

                request["Marker"] = marker;
            }
        }
        catch (Exception failed) when (failed is KmsClientException or RefusalException or IOException)
        {
            // Keys are then named by their ids.
        }

        return _aliases;
    }
}

using Strongroom.Kmip;

namespace Strongroom.Kms.Kmip;

/// <summary>
/// The only place that authorises KMIP's requests. It checks the certificate, its user, and the user's policies. Then it finds the object, only
/// in the client's scope. Objects are not KMS keys, so no identifier reaches one of those.
/// </summary>
internal static class KmipAccess
{
    /// <summary>Returns why a certificate is refused, or else null.</summary>
    public static string? FindRefusal(KmipClient? client, string fingerprint, DateTimeOffset now)
    {
        if (client?.Certificate(fingerprint) is not { } certificate)
        {
            return $"the certificate {fingerprint} was revoked or belongs to no client. Run: strongroom kmip client list";
        }

        return certificate.NotAfter < now ? $"the certificate of the client {client.Name} has expired. Run: strongroom kmip client renew" : null;
    }

    public static KmipCall Authorise(AwsCall call, KmipRequest request, KmipClient? client, KmipIndex index, MissingObjects missing, DateTimeOffset now)
    {
        var cause = FindRefusal(client, request.Peer.Fingerprint, now);
        if (cause is null && !client!.HasUser(call))
        {
            cause = $"the user {client.UserName} was deleted";
        }

        if (cause is not null)
        {
            throw Refusals.Of(Reason.AuthenticationNotSuccessful, $"The client is refused: {cause}");
        }

        request.Check();
        var authorised = new KmipCall(call, request, client!, Target: null, now);
        switch (request.Operation)
        {
            case Operation.Query or Operation.DiscoverVersions:
                return authorised;
            case Operation.Create or Operation.CreateKeyPair or Operation.Register or Operation.Locate:
                call.Rights.Require($"kmip:{request.Operation}", client!.FullScope.ArnOf("*"));
                return authorised;
            case Operation.Import:
                var identifier = Refusals.Shorten(request.Payload.Require(KmipTag.UniqueIdentifier, ItemType.TextString).Text);
                call.Input["uniqueIdentifier"] = identifier;
                call.Rights.Require("kmip:Import", client!.FullScope.ArnOf(identifier));
                return authorised;
            default:
                return AuthoriseTarget(authorised, index, missing);
        }
    }

    // Finds the object that the request names, checks the permissions for it, and returns the call with that target.
    private static KmipCall AuthoriseTarget(KmipCall authorised, KmipIndex index, MissingObjects missing)
    {
        var (call, request, client, _, _) = authorised;
        var id = Refusals.Shorten(request.Id);
        call.Input["uniqueIdentifier"] = id;
        var stored = index.Object(client.FullScope, id);
        if (stored is null)
        {
            missing.RequireNotMissing(client.FullScope, id);
        }

        authorised = authorised with { Target = RequireObject(authorised, request.Operation, id, stored) };
        // Even a wrapped sensitive key needs its own permission, because the client may know the wrapping key.
        var isWrapped = request.Payload.All(KmipTag.KeyWrappingSpecification) is not [];
        if (isWrapped && authorised.ReadAttributes()[KmipTag.Sensitive]?.Number == 1)
        {
            var refusesWildcards = authorised.ReadAttributes()[KmipTag.AlwaysSensitive]?.Number == 1;
            Action<string, string> require = refusesWildcards ? call.Rights.RequireByName : call.Rights.Require;
            require("kmip:GetSensitive", client.FullScope.ArnOf(id));
        }

        return authorised;
    }

    /// <param name="scope">Null if the call is about all scopes, or about something that does not exist.</param>
    public static void RequireOperator(AwsCall call, KmipScope? scope, string? operation = null) =>
        call.Rights.ForOtherResource().Require($"kms:{operation ?? call.Operation}", scope?.Arn ?? "*");

    /// <summary>Returns an object, if the caller may use it for an operation.</summary>
    public static KmipObject RequireObject(KmipCall call, Operation operation, string id, KmipObject? stored)
    {
        stored = stored?.Scope == call.Client.FullScope ? stored : null; // Other scopes' objects count as missing.
        if (stored is not null)
        {
            call.Call.AddResource(stored.Arn);
        }

        call.Call.Rights.Require($"kmip:{operation}", call.Client.FullScope.ArnOf(id));
        if (stored is null)
        {
            throw Refusals.Of(Reason.ItemNotFound, $"The scope {call.Client.Scope} has no object {id}.");
        }

        if (stored.Deletion is null || operation is Operation.GetAttributes or Operation.GetAttributeList or Operation.Revoke)
        {
            return stored;
        }

        throw Refusals.Of(
            Reason.ObjectDestroyed,
            $"The object was destroyed. An operator can undo this: strongroom kmip object restore {stored.Id} --scope {stored.Scope.Name}"
        );
    }

    /// <summary>Repeats the authorisation inside a transaction. Returns the request's newest object, if any.</summary>
    public static KmipObject? Reauthorise(KmipCall call, ChangeSet set)
    {
        var client = set.KmipClient(call.Client.Path);
        // The client's certificates and KMS key may have changed. Any other change makes it another client.
        var comparable = client is null ? null : client with { Certificates = call.Client.Certificates, Key = call.Client.Key };
        var isSameClient = comparable == call.Client;
        if (!isSameClient || client!.Certificate(call.Request.Peer.Fingerprint) is null)
        {
            throw Refusals.Of(Reason.AuthenticationNotSuccessful, "The client was revoked.");
        }

        return call.Target is { } target ? RequireObject(call, call.Request.Operation, target.Identifier, set.KmipObject(target.Id)) : null;
    }
}

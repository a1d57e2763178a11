using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KeyLifecycle;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions that create, wrap and derive keys.</summary>
internal static class Keys
{
    public static async ValueTask<Outcome<GenerateKeyReply>> GenerateAsync(Exchange exchange, GenerateKeyRequest request, CancellationToken cancel)
    {
        var created = await exchange.Module.Keys.GenerateAsync(
            exchange.Caller,
            new SessionId(request.Session),
            new CreationNumber(request.Creation),
            Templates.FromWire(request.Mechanism),
            Templates.FromWire(request.Template),
            cancel,
            Sharing.ToKeyTerms(request.ShareWith, request.ManageQuorum, request.UseQuorum)
        );
        return created.Map(handle => new GenerateKeyReply(handle.Value));
    }

    public static async ValueTask<Outcome<GenerateKeyPairReply>> GeneratePairAsync(Exchange exchange, GenerateKeyPairRequest request, CancellationToken cancel)
    {
        var created = await exchange.Module.Keys.GeneratePairAsync(
            exchange.Caller,
            new SessionId(request.Session),
            new CreationNumber(request.Creation),
            Templates.FromWire(request.Mechanism),
            Templates.FromWire(request.PublicTemplate),
            Templates.FromWire(request.PrivateTemplate),
            cancel,
            Sharing.ToKeyTerms(request.ShareWith, request.ManageQuorum, request.UseQuorum)
        );
        return created.IsOk ? new GenerateKeyPairReply(created.Value.Public.Value, created.Value.Private.Value) : created.Cause;
    }

    /// <summary>Generates a key or key pair, unless its label is in use. Then the reply's handle is null.</summary>
    public static async ValueTask<Outcome<GenerateUniqueKeyReply>> GenerateUniqueAsync(
        Exchange exchange,
        GenerateUniqueKeyRequest request,
        CancellationToken stopping
    )
    {
        var keys = exchange.Module.Keys;
        var session = new SessionId(request.Session);
        var creation = new CreationNumber(request.Creation);
        var mechanism = Templates.FromWire(request.Mechanism);
        var template = Templates.FromWire(request.Template);
        var terms = KeyTerms.None with { IsUnique = true };
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stopping, exchange.Peer.Closed);
        try
        {
            Outcome<ObjectHandle> created;
            if (request.PublicTemplate.Length == 0)
            {
                created = await keys.GenerateAsync(exchange.Caller, session, creation, mechanism, template, ended.Token, terms);
            }
            else
            {
                var publicTemplate = Templates.FromWire(request.PublicTemplate);
                var pair = await keys.GeneratePairAsync(exchange.Caller, session, creation, mechanism, publicTemplate, template, ended.Token, terms);
                created = pair.Map(handles => handles.Private);
            }

            if (created.IsOk)
            {
                return new GenerateUniqueKeyReply(created.Value.Value);
            }

            return created.Cause == Refusals.LabelInUse ? new GenerateUniqueKeyReply(Handle: null) : created.Cause;
        }
        catch (OperationCanceledException) when (!stopping.IsCancellationRequested) // The client has disconnected.
        {
            return Refusals.CreationCancelled;
        }
    }

    public static Outcome<DeriveSecretReply> DeriveSecret(Exchange exchange, DeriveSecretRequest request)
    {
        var secret = exchange.Module.Keys.DeriveSecret(
            exchange.Caller,
            new SessionId(request.Session),
            Templates.FromWire(request.Mechanism),
            new ObjectHandle(request.BaseKey),
            request.Length
        );
        if (!secret.IsOk)
        {
            return secret.Cause;
        }

        exchange.ClearAfterwards([secret.Value]);
        return new DeriveSecretReply(secret.Value);
    }

    public static Outcome<WrapKeyReply> Wrap(Exchange exchange, WrapKeyRequest request)
    {
        var wrapped = exchange.Module.Keys.Wrap(
            exchange.Caller,
            new SessionId(request.Session),
            Templates.FromWire(request.Mechanism),
            new ObjectHandle(request.WrappingKey),
            new ObjectHandle(request.Key)
        );
        return wrapped.IsOk ? new WrapKeyReply(wrapped.Value.Bytes, wrapped.Value.Iv.Bytes) : wrapped.Cause;
    }

    public static async ValueTask<Outcome<UnwrapKeyReply>> UnwrapAsync(Exchange exchange, UnwrapKeyRequest request, CancellationToken cancel)
    {
        var created = await exchange.Module.Keys.UnwrapAsync(
            exchange.Caller,
            new SessionId(request.Session),
            new CreationNumber(request.Creation),
            Templates.FromWire(request.Mechanism),
            new ObjectHandle(request.UnwrappingKey),
            request.Wrapped,
            Templates.FromWire(request.Template),
            cancel,
            Sharing.ToKeyTerms(request.ShareWith, request.ManageQuorum, request.UseQuorum)
        );
        return created.Map(handle => new UnwrapKeyReply(handle.Value));
    }

    public static async ValueTask<Outcome<DeriveKeyReply>> DeriveAsync(Exchange exchange, DeriveKeyRequest request, CancellationToken cancel)
    {
        var created = await exchange.Module.Keys.DeriveAsync(
            exchange.Caller,
            new SessionId(request.Session),
            new CreationNumber(request.Creation),
            Templates.FromWire(request.Mechanism),
            new ObjectHandle(request.BaseKey),
            Templates.FromWire(request.Template),
            cancel
        );
        return created.Map(handle => new DeriveKeyReply(handle.Value));
    }

    public static async ValueTask<Outcome<EncapsulateKeyReply>> EncapsulateAsync(Exchange exchange, EncapsulateKeyRequest request, CancellationToken cancel)
    {
        var created = await exchange.Module.Keys.EncapsulateAsync(
            exchange.Caller,
            new SessionId(request.Session),
            new CreationNumber(request.Creation),
            Templates.FromWire(request.Mechanism),
            new ObjectHandle(request.PublicKey),
            Templates.FromWire(request.Template),
            cancel
        );
        return created.IsOk ? new EncapsulateKeyReply(created.Value.Ciphertext, created.Value.Key.Value) : created.Cause;
    }

    public static async ValueTask<Outcome<DecapsulateKeyReply>> DecapsulateAsync(Exchange exchange, DecapsulateKeyRequest request, CancellationToken cancel)
    {
        var created = await exchange.Module.Keys.DecapsulateAsync(
            exchange.Caller,
            new SessionId(request.Session),
            new CreationNumber(request.Creation),
            Templates.FromWire(request.Mechanism),
            new ObjectHandle(request.PrivateKey),
            request.Ciphertext,
            Templates.FromWire(request.Template),
            cancel
        );
        return created.Map(handle => new DecapsulateKeyReply(handle.Value));
    }
}

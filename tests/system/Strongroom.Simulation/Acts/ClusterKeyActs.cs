using Strongroom.Audit;
using Strongroom.Pkcs11;

namespace Strongroom.Simulation.Acts;

/// <summary>The life of keys in the cluster. A key's name says its type.</summary>
internal static class ClusterKeyActs
{
    public const string Keys = $"{Model.Cluster}/keys";

    private const int MaxKeys = 4,
        NonceSize = 12;

    private static readonly byte[] Message = "a message with thirty-two bytes."u8.ToArray();
    private static readonly WireMechanism Gcm = new(Ckm.CloudhsmAesGcm, (ulong)Shape.Gcm, Aad: Message, Bits: 128),
        Ecdsa = new(Ckm.Ecdsa, 0);

    public static Act[] All =>
        [
            new("create-key", 50, 25, (site, number) => site.Model.Facts.In(Keys).Length < MaxKeys ? Create(site, number % 3) : null),
            OnKey("use-key", 900, Model.Enabled, Use),
            OnKey("wrap-key", 20, Model.Enabled, (site, key) => IsAes(key) ? Wrap(site, key) : null),
            OnKey("disable-key", 10, Model.Enabled, (site, key) => Switch(site, key, Model.Disabled)),
            OnKey("enable-key", 25, Model.Disabled, (site, key) => Switch(site, key, Model.Enabled)),
            OnKey("share-key", 30, Model.Enabled, Share),
            new("delete-key", 25, 25, (site, number) => Act.On(site.Model.Facts.In(Keys).OrderBy(key => key.Length).Skip(1), number, key => Delete(site, key))),
        ];

    public static async Task CheckAsync(Site site)
    {
        var (own, shared) = (await ListAsync(site.Programs.Owner), await ListAsync(site.Programs.Partner));
        site.Model.SeeAll(Keys, own.ToDictionary(key => key.Key, key => key.Value.State));
        foreach (var (name, (handle, state)) in own)
        {
            site.Model.See($"{Keys}/{name}/shared", shared.ContainsKey(name) ? Model.Present : Facts.Absent);
            foreach (var message in state == Model.Enabled ? site.Model.Facts.In($"{Keys}/{name}/messages") : [])
            {
                await site.Model.TryAsync(message, text => OpensAsync(site.Programs.Owner, name, handle, Convert.FromBase64String(text)));
            }

            var use = UseAsync(state == Model.Enabled ? site.Programs.Partner : site.Programs.Owner, name, handle);
            var isAllowed = state == Model.Enabled && shared.ContainsKey(name);
            await ((Task)use).ConfigureAwait(isAllowed ? ConfigureAwaitOptions.None : ConfigureAwaitOptions.SuppressThrowing);
            BrokenRuleException.ThrowIf(use.IsCompletedSuccessfully && !isAllowed, "a key is used without permission", name);
        }
    }

    private static Act OnKey(string name, int weight, string state, Func<Site, string, Plan?> plan) =>
        new(name, weight, 25, (site, number) => Act.On(site.Model.Facts.In(Keys).Where(key => site.Model.Is(key, state)), number, key => plan(site, key)));

    private static Plan Create(Site site, int kind)
    {
        var name = site.Model.NewName(kind == 2 ? "ecdsa" : "aes");
        WireAttribute[] any = [Label(name), Flag(Cka.Token), Flag(Cka.Private), Flag(Cka.Sign)];
        WireAttribute[] aes = [.. any, Flag(Cka.Encrypt), Flag(Cka.Decrypt), Flag(Cka.Wrap), Flag(Cka.Extractable)];
        WireAttribute[] value = [Number(Cka.Class, Cko.SecretKey), Number(Cka.KeyType, Ckk.Aes), new(Cka.Value, RandomNumberGenerator.GetBytes(32))];
        WireAttribute[] p256 = [new(Cka.EcParams, Convert.FromHexString("06082a8648ce3d030107"))];
        Plan plan = kind switch
        {
            0 => new($"generate {name}", cancel => site.Programs.Owner.GenerateKeyAsync(new(Ckm.AesKeyGen, 0), [.. aes, Number(Cka.ValueLen, 32)], cancel))
            {
                Logs = AuditOperation.GenerateKey,
            },
            1 => new($"import {name}", cancel => site.Programs.Owner.CreateObjectAsync([.. aes, .. value], cancel)) { Logs = AuditOperation.CreateObject },
            _ => new($"generate {name}", cancel => site.Programs.Owner.GenerateKeyPairAsync(new(Ckm.EcKeyPairGen, 0), p256, any, cancel))
            {
                Logs = AuditOperation.GenerateKeyPair,
            },
        };
        return plan with { Change = ($"{Keys}/{name}", Model.Enabled) };
    }

    private static Plan Use(Site site, string key)
    {
        byte[] result = [];
        return With(site, "use", key, async (session, handle) => result = (await UseAsync(session, key, handle)).Data.ToArray()) with
        {
            ChangesNothing = true,
            Acknowledged = () =>
            {
                site.Model.RequireNew(result.AsSpan(0, NonceSize));
                site.Model.KeepMessage(key, Convert.ToBase64String(result));
            },
        };
    }

    private static Plan Wrap(Site site, string key) => With(site, "export a new key under", key, async (session, handle) =>
        {
            var exported = await session.GenerateKeyAsync(new(Ckm.AesKeyGen, 0), [Number(Cka.ValueLen, 32), Flag(Cka.Extractable)]);
            await session.WrapKeyAsync(new(Ckm.AesKeyWrap, 0), handle, exported);
        }) with { Logs = AuditOperation.WrapKey };

    private static Plan Switch(Site site, string key, string state) =>
        With(site, $"make {state}:", key, (session, handle) => session.SetAttributesAsync(handle, [Flag(FlagOfUse(key), state == Model.Enabled)])) with
        {
            Change = (key, state),
            Logs = AuditOperation.ModifyObject,
        };

    private static Plan Share(Site site, string key) =>
        site.Model.Is($"{key}/shared", Facts.Absent)
            ? With(site, "share", key, (session, handle) => session.Client.ShareKeyAsync(handle, HsmPrograms.Users[1])) with
            {
                Change = ($"{key}/shared", Model.Present),
                Logs = AuditOperation.ShareKey,
            }
            : With(site, "unshare", key, (session, handle) => session.Client.UnshareKeyAsync(handle, HsmPrograms.Users[1])) with
            {
                Change = ($"{key}/shared", Facts.Absent),
                Logs = AuditOperation.UnshareKey,
            };

    private static Plan Delete(Site site, string key) =>
        With(site, "delete", key, (session, handle) => session.DestroyObjectAsync(handle)) with
        {
            Change = (key, Facts.Absent),
            Logs = AuditOperation.DestroyObject,
        };

    private static Plan With(Site site, string verb, string key, Func<HsmSession, ulong, Task> act) => new($"{verb} {key}", async cancel =>
        {
            await site.Programs.ConnectAsync();
            await act(site.Programs.Owner, (await site.Programs.Owner.FindAsync([Label(key)], cancel)).Single());
        });

    private static Task<PerformReply> UseAsync(HsmSession session, string key, ulong handle) =>
        IsAes(key) ? session.PerformAsync(Wire.Use.Encrypt, Gcm, handle, Message) : session.PerformAsync(Wire.Use.Sign, Ecdsa, handle, Message);

    private static async Task<bool> OpensAsync(HsmSession session, string key, ulong handle, byte[] result)
    {
        if (IsAes(key))
        {
            return (await session.PerformAsync(Wire.Use.Decrypt, Gcm, handle, result)).Data.Span.SequenceEqual(Message);
        }

        using var verifier = ECDsa.Create();
        verifier.ImportSubjectPublicKeyInfo((await session.GetAttributesAsync(handle, [Cka.PublicKeyInfo]))[0].Value!.Value.Span, out _);
        return verifier.VerifyHash(Message, result) && verifier.VerifyHash(Message, (await UseAsync(session, key, handle)).Data.ToArray());
    }

    private static async Task<Dictionary<string, (ulong Handle, string State)>> ListAsync(HsmSession session)
    {
        var keys = new Dictionary<string, (ulong, string)>();
        foreach (var handle in await session.FindAsync([Flag(Cka.Token)]))
        {
            var values = await session.GetAttributesAsync(handle, [Cka.Label, Cka.Encrypt, Cka.Sign]);
            var name = Encoding.UTF8.GetString(values[0].Value!.Value.Span);
            keys.Add(name, (handle, values[IsAes(name) ? 1 : 2].Value!.Value.Span[0] == 1 ? Model.Enabled : Model.Disabled));
        }

        return keys;
    }

    private static bool IsAes(string key) => key.Contains("aes", StringComparison.Ordinal);

    private static ulong FlagOfUse(string key) => IsAes(key) ? Cka.Encrypt : Cka.Sign;

    private static WireAttribute Label(string key) => new(Cka.Label, Encoding.UTF8.GetBytes(Path.GetFileName(key)));

    private static WireAttribute Flag(ulong type, bool value = true) => new(type, new[] { Convert.ToByte(value) });

    private static WireAttribute Number(ulong type, ulong value) => new(type, BitConverter.GetBytes(value));
}

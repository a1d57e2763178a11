namespace Strongroom.CloudHsmCli.Configuration;

/// <summary>
/// A pair of options, --enable-NAME and --disable-NAME. In CloudHSM, most of them work around properties of its HSMs. Here they are only
/// written to the file, for tools that read it, because:
/// - an acknowledged key is always available;
/// - a key is checked at every use;
/// - certificates are always stored;
/// - the cluster's mode decides which hashes can be signed.
/// The last five pairs change how a library works. CloudHSM has only the last pair.
/// </summary>
/// <param name="Name">The name without "enable" and "disable".</param>
/// <param name="Setting">The name of the setting in the file, under "options".</param>
/// <param name="Enabled">The value of the setting when it is enabled.</param>
/// <param name="OnlyFor">The only components that have these options, or null if all have them.</param>
internal sealed record ConfigureSwitch(string Name, string Setting, bool Enabled, string Description, Component[]? OnlyFor = null)
{
    public static IReadOnlyList<ConfigureSwitch> All { get; } =
    [
        new("key-availability-check", "disable_key_availability_check", Enabled: false, "accepted for compatibility: a key is always available"),
        new(
            "validate-key-at-init",
            "disable_validate_key_at_init",
            Enabled: false,
            "accepted for compatibility: permissions are checked at every use of a key"
        ),
        new(
            "certificate-storage",
            "enable_certificate_storage",
            Enabled: true,
            "accepted for compatibility: certificates are always stored",
            OnlyFor: [Component.Pkcs11]
        ),
        new(
            "ecdh-without-kdf",
            "enable_ecdh_without_kdf",
            Enabled: true,
            "accepted for compatibility: ECDH works with and without a key derivation function",
            OnlyFor: [Component.Pkcs11]
        ),
        new("ecdsa-with-weak-hash-function", "enable_ecdsa_with_weak_hash_function", Enabled: true, "accepted for compatibility: the cluster's mode decides"),
        new(
            "sdk3-compatibility-mode",
            "enable_sdk3_compatibility_mode",
            Enabled: true,
            "can only be disabled: key reference files are not supported",
            OnlyFor: [Component.Ksp]
        )
        {
            Refusal = "the provider does not read key reference files. Use a key's label as the name of its container",
        },
        new(
            "local-socket",
            "disable_local_socket",
            Enabled: false,
            "move connections from TLS to a Unix socket if the HSM is on this machine (default: enabled)",
            OnlyFor: [Component.Pkcs11, Component.OpenSslEngine, Component.OpenSslProvider, Component.Jce]
        ),
        new(
            "default-key-uses",
            "enable_default_key_uses",
            Enabled: true,
            "allow all uses except derive that a new key's template leaves out, as SoftHSM does (default: uses that are left out are not allowed)",
            OnlyFor: [Component.Pkcs11]
        ),
        new(
            "zero-gcm-iv",
            "enable_zero_gcm_iv",
            Enabled: true,
            "use an AES-GCM IV of 12 zero bytes as it is (default: the HSM generates an IV and returns it in that buffer). Only for programs whose keys encrypt a single message",
            OnlyFor: [Component.Pkcs11]
        ),
        new(
            "removable-slot",
            "enable_removable_slot",
            Enabled: true,
            "report the slot as removable, for programs that look only for smart cards, such as SSSD",
            OnlyFor: [Component.Pkcs11]
        ),
        new(
            "clear-key-extraction-in-software",
            "enable_clear_key_extraction_in_software",
            Enabled: true,
            "getEncoded() returns private and secret keys that are extractable; without it the result is null",
            OnlyFor: [Component.Jce]
        ),
    ];

    private readonly Option<bool> _enable = new($"--enable-{Name}") { Description = Description };
    private readonly Option<bool> _disable = new($"--disable-{Name}") { Description = Description };

    /// <summary>Why the setting can't be enabled. Null if it can.</summary>
    private string? Refusal { get; init; }

    public IEnumerable<Option> Options => [_enable, _disable];

    public void Apply(ParseResult parsed, JsonObject settings)
    {
        var enable = parsed.GetValue(_enable);
        var disable = parsed.GetValue(_disable);
        if (enable && disable)
        {
            throw new CommandRefusedException($"Give either {_enable.Name} or {_disable.Name}");
        }

        if (enable && Refusal is not null)
        {
            throw new CommandRefusedException($"{_enable.Name} is not supported: {Refusal}");
        }

        if (enable || disable)
        {
            settings[Setting] = enable ? Enabled : !Enabled; // Settings named disable_… store the opposite.
        }
    }
}

using Strongroom.Files;
using Strongroom.HsmHost.CommandLine;
using Strongroom.HsmHost.Hardening;
using Strongroom.HsmHost.RootsOfTrust.External;
using Strongroom.HsmHost.RootsOfTrust.Shares;
using Strongroom.HsmHost.RootsOfTrust.Tpm;
using Strongroom.Store;

// strongroom-hsm runs one HSM. Exit status: 0 if it stopped as requested; 1 if a request was refused (unseal, restore); 2 if it can't run
// in the way it was started; 3 if it failed while it ran; 4 if restore --at-least was given a damaged or older backup.
MachineCas.Defer();

// Without this, the OpenSSL of RHEL 9 refuses the SHA-1 mechanisms that the HSM lists. The cluster's mode decides whether they are allowed.
NativeEnvironment.Set("OPENSSL_ENABLE_SHA1_SIGNATURES", "1");

// Without this, tpm2-tss prints several lines for each refusal, also for expected ones.
NativeEnvironment.Set("TSS2_LOG", Environment.GetEnvironmentVariable("TSS2_LOG") ?? "all+none");
KeypadMode.LeaveUnchanged();
return await RunAsync(args, isStep: false);

static async Task<int> RunAsync(string[] words, bool isStep)
{
    try
    {
        var arguments = Arguments.Parse(words);

        var readsSecrets = arguments.Verb is not ("zeroize" or "try-fips" or "try-start" or "help");
        if (readsSecrets && !isStep) // A step of provision runs in a process that is already protected.
        {
            // Only the launcher starts these two. People also type the others in a shell.
            if (arguments.Verb is not ("run" or "create"))
            {
                Restart.WithCleanEnvironment();
            }

            ClosedStart.Require();
        }

        return arguments.Verb switch
        {
            "run" => await RunCommand.RunAsync(arguments),
            "create" => await CreateCommand.RunAsync(arguments),
            "unseal" => await UnsealHsmCommand.RunAsync(arguments),
            "restore" => await RestoreHsmCommand.RunAsync(arguments),
            "provision" => await ProvisionCommand.RunAsync(arguments, step => RunAsync(step, isStep: true)),
            "create-shares" => SplitKeyCommand.Run(arguments),
            "set-root-of-trust" => await SetHsmRootCommand.RunAsync(arguments),
            "zeroize" => await ZeroizeHsmCommand.RunAsync(arguments),
            "try-external-key" => TryCommands.TryExternalKey(arguments),
            "try-fips" => TryCommands.TryFips(arguments),
            "try-start" => TryCommands.TryStart(arguments),
            _ => Usage.Print(Console.Out),
        };
    }
    catch (UsageException e)
    {
        await Console.Error.WriteLineAsync($"strongroom-hsm: {e.Message}");
        Usage.Print(Console.Error);
        return 2;
    }
    catch (Exception e)
        when (e
                is PassphraseException
                    or ShareException
                    or TpmException
                    or ExternalKeyException
                    or StartRefusedException
                    or StateException
                    or StoreException
                    or CryptoException
                    or DllNotFoundException
        )
    {
        await Console.Error.WriteLineAsync($"strongroom-hsm: {e.Message}");
        return 2;
    }
}

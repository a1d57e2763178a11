using Strongroom.Bench;

if (args is ["bare", var certificate, var key, var bytes])
{
    await BareEndpoint.RunAsync(certificate, key, int.Parse(bytes, System.Globalization.CultureInfo.InvariantCulture));
    return 0;
}

if (args is ["dotnet", var threads])
{
    await DotnetLoad.RunAsync(int.Parse(threads, System.Globalization.CultureInfo.InvariantCulture));
    return 0;
}

// bench/run starts this program. It first builds everything and starts a deployment.
if (args.Contains("--help") || Environment.GetEnvironmentVariable("STRONGROOM_PKCS11_MODULE") is null)
{
    Console.WriteLine(
        "usage: bench/run [--quick | --million | cluster | kms [--million] | xks]\n  --quick    one round\n  --million  also measures a cluster with a million keys; takes some more minutes\n  cluster    instead measures one to three HSMs, the loss of one, and etcd\n  kms        instead measures the KMS API\n  xks        instead measures the proxy for AWS's own KMS\nexample: bench/run --million"
    );
    return args.Contains("--help") ? 0 : 2;
}

var plan =
    args.Contains("--quick") ? Plan.Quick
    : args.Contains("--million") ? Plan.Million
    : Plan.Full;
var root = Environment.GetEnvironmentVariable("STRONGROOM_BENCH_ROOT") ?? Directory.GetCurrentDirectory();
var load = new LoadGenerator(root);
if (args.Contains("cluster"))
{
    var page = new ClusterRun(root, Path.GetFullPath(Environment.GetEnvironmentVariable("STRONGROOM_BENCH_DIR")!), load).Measure();
    Console.WriteLine(page);
    File.WriteAllText(Path.Combine(root, "bench/CLUSTER.md"), page);
    return 0;
}

if (args.Contains("kms"))
{
    var page = new KmsRun(
        root,
        Path.GetFullPath(Environment.GetEnvironmentVariable("STRONGROOM_BENCH_DIR")!),
        withMillion: args.Contains("--million")
    ).Measure();
    Console.WriteLine(page);
    File.WriteAllText(Path.Combine(root, "bench/KMS.md"), page);
    return 0;
}

if (args.Contains("xks"))
{
    var page = new XksRun(root, Path.GetFullPath(Environment.GetEnvironmentVariable("STRONGROOM_BENCH_DIR")!)).Measure();
    Console.WriteLine(page);
    File.WriteAllText(Path.Combine(root, "bench/XKS.md"), page);
    return 0;
}

var ours = Subject.Strongroom();
var softHsm = SoftHsm.Prepare(Path.Combine(Path.GetTempPath(), $"strongroom-bench-{Environment.ProcessId}"));

var results = new Results(plan);
var directory = Directory.CreateTempSubdirectory("run-").FullName;
try
{
    var overTls = ours.WithoutLocalSocket(Path.Combine(directory, "tls.json"));
    Progress.Say("warming up");
    load.Measure(ours, new Work("p256-sign", 16), LoadGenerator.WarmUp(plan));
    load.Measure(ours, new Work("rsa2048-sign", 16), LoadGenerator.WarmUp(plan));
    for (var round = 1; round <= plan.Rounds; round++)
    {
        Progress.Say($"round {round} of {plan.Rounds}");
        foreach (var work in plan.Works)
        {
            var openSsl = OpenSslSpeed.For(work);
            results.Add(load.Measure(ours, work, plan) with { OpenSsl = openSsl });
            if (work.OnSoftHsm && softHsm is not null)
            {
                results.Add(load.Measure(softHsm.Subject, work, plan));
            }

            if (Comparisons.Include(work))
            {
                results.Add(load.Measure(overTls, work, plan));
                Comparisons.MeasureLimits(root, work, results);
            }
        }

        var several = Comparisons.SeveralPrograms;
        foreach (var subject in new[] { ours, overTls })
        {
            results.Add(load.MeasurePrograms([.. Enumerable.Repeat(subject, several.Programs)], several, plan));
        }

        if (softHsm is not null)
        {
            // Programs that log in to one SoftHSM2 token at the same time can fail, so each has its own.
            var tokens = Enumerable.Range(0, several.Programs).Select(program => SoftHsm.Prepare(Path.Combine(directory, $"softhsm-{round}-{program}"))!);
            results.Add(load.MeasurePrograms([.. tokens.Select(token => token.Subject)], several, plan));
        }
    }

    results.AuditCost = AuditCost.Measure(root, Directory.CreateDirectory(Path.Combine(directory, "audit")).FullName, load, plan);
    results.Populations = Population.Measure(Path.Combine(root, "artifacts/strongroom"), Path.Combine(directory, "population"), load, plan, softHsm);
}
finally
{
    softHsm?.Dispose();
    Directory.Delete(directory, recursive: true);
}

Report.Print(results);
File.WriteAllText(Path.Combine(root, "bench/RESULTS.md"), Report.Markdown(results));
return 0;

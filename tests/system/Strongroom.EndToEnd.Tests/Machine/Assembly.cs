// One HSM serves most of these tests, and some count its signatures exactly. So no two tests run at the same time.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]
[assembly: SystemTest("whole deployments and other programs")]

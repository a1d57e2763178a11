[assembly: SystemTest(Needs.Browser)]
